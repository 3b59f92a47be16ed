package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that are all elsewhere than anybody knows, but for one address that each of them was
/// given.
@Tag("full")
class OneSeedTest {
    private static final int NODES = 5;
    private static final GroupId G1 = new GroupId(1);

    @TempDir Path directory;

    @Test
    void nodesThatMeetAtASeedLearnOfEachOther() throws IOException {
        try (Trio five = Trio.ofSize(NODES, directory, Map.of("journal.segment", "8MiB"))) {
            // given a seed that cannot lead: it has missed what group 0 decided last
            five.startAll();
            five.write(1, G1, "k=v");
            five.stop(NODES);
            five.stop(1);
            five.start(1);
            for (int i = 1; i < NODES; i++) {
                five.stop(i);
            }

            // when all come back elsewhere
            String seed = Trio.freeAddress();
            for (int i = 1; i <= NODES; i++) {
                five.listen(i, i == NODES ? seed : Trio.freeAddress());
                five.seeds(i, seed);
            }
            five.startAll();

            // then everybody is linked with everybody
            for (int i = 1; i <= NODES; i++) {
                for (int j = 1; j <= NODES; j++) {
                    int seenBy = i;
                    NodeId id = new NodeId(j);
                    Trio.patiently()
                            .until(
                                    () -> five.node(seenBy).view().node(id),
                                    node -> node != null && node.linkUp());
                }
            }
            assertThat(five.read(2, G1, "k")).isEqualTo("v");
        }
    }
}

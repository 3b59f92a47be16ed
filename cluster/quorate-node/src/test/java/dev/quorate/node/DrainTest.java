package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that is drained for maintenance, over real links and files.
@Tag("full")
class DrainTest {
    private static final NodeId THIRD = new NodeId(3);

    @TempDir Path directory;

    @Test
    void aDrainedNodeLeadsNothingUntilTheDrainEndsAlsoAfterRestarts() throws Exception {
        try (Trio trio = new Trio(directory, Map.of())) {
            trio.startAll();
            Trio.patiently().until(() -> leads(trio) > 0);

            trio.node(1).membership().drain(THIRD);
            Trio.patiently().until(() -> leads(trio) == 0);
            assertThat(trio.node(2).membership().labels(THIRD)).containsEntry("leader", "no");
            assertThatThrownBy(() -> drainOthers(trio))
                    .isInstanceOf(MembershipRefused.class)
                    .hasMessageContaining("no other node with a replica can lead g0");

            trio.stop(3);
            trio.start(3);
            trio.write(3, new GroupId(1), "key=value");
            assertThat(leads(trio)).isZero();

            trio.node(3).membership().endDrain(THIRD);
            Trio.patiently().until(() -> leads(trio) > 0);
        }
    }

    private static void drainOthers(Trio trio) {
        trio.node(1).membership().drain(new NodeId(1));
        trio.node(1).membership().drain(new NodeId(2));
    }

    /// Number of groups that the third node leads.
    private static int leads(Trio trio) {
        return trio.node(1).membership().standings().getLast().leads();
    }
}

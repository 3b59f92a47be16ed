package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.core.BootHistory.Boot;
import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.transport.TestCluster.Kind;
import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.types.JournalPosition;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A node that restarts with a shorter journal than it had reported is refused at hello (rule R7).
class LostJournalTest {
    @ParameterizedTest
    @EnumSource
    void nodeIsRefusedIfItsJournalIsShorterThanItReported(Kind kind) {
        try (TestCluster cluster = new TestCluster(kind)) {
            Node one = cluster.start(N1);
            Node two = start(cluster, 1, new Lineage(11, List.of()));
            // given node 2, which has reported that its journal ends at 500
            two.links().journalReached(at(500));
            cluster.introduce(one, two);
            await().until(() -> two.events().up.contains(N1));
            two.links().send(N1, 0, frames("more"));
            await().until(() -> one.events().texts(N2).contains("more"));
            two.close();

            // when it starts with a journal that ends at 400
            Node copy = start(cluster, 2, new Lineage(21, List.of(new Boot(1, 11, at(400)))));
            copy.peer(N1, one.address());

            // then node 1 refuses it with the reason
            await().until(() -> !copy.events().turnedAway.isEmpty());
            assertThat(copy.events().turnedAway.getFirst())
                    .startsWith("n1: n2 has lost data")
                    .contains("reached 3:500", "ends at 3:400");
            assertThat(copy.events().up).isEmpty();
            copy.close();

            // and accepts it with the complete journal
            Node whole = start(cluster, 2, new Lineage(12, List.of(new Boot(1, 11, at(500)))));
            whole.peer(N1, one.address());
            await().until(() -> whole.events().up.contains(N1));
        }
    }

    private static Node start(TestCluster cluster, long bootEpoch, Lineage lineage) {
        return cluster.start(N2, bootEpoch, 0, options -> options.withLineage(lineage));
    }

    private static JournalPosition at(long offset) {
        return new JournalPosition(3, offset);
    }
}

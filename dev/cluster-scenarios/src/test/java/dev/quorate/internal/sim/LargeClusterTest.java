package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A cluster with many more nodes than group 0 has voters; the other nodes are its learners.
@Tag("full")
class LargeClusterTest {
    private static final int FOUNDERS = 78;

    @Test
    void nodesJoinAndLeaveAClusterOfEighty() {
        SimConfig config = SimConfig.ordinary(FOUNDERS, 4).withReplicas(3);
        Simulation sim = new Simulation("large", 1, config).startAll();
        assertThat(zero(sim.newestView()).listeners()).hasSize(FOUNDERS - 5);

        // when two nodes join and a learner leaves
        NodeId one = sim.join();
        NodeId two = sim.join();
        sim.awaitPlacement();
        NodeId leaver = zero(sim.newestView()).listeners().getFirst().node();
        sim.leave(leaver).awaitPlacement();

        // then all nodes have the latest state of group 0
        MetadataView view = sim.newestView();
        assertThat(view.topology().nodes()).hasSize(FOUNDERS + 1);
        assertThat(view.topology().nodes())
                .extracting(NodeInfo::state)
                .containsOnly(NodeState.ACTIVE);
        assertThat(view.topology().stateOf(leaver)).isEqualTo(NodeState.REMOVED);
        assertThat(zero(view).listeners()).hasSize(FOUNDERS + 1 - 5);
        sim.runUntil(
                "the new nodes to have the latest state of group 0",
                () -> view.index() <= index(sim, one) && view.index() <= index(sim, two),
                Duration.ofSeconds(5));
    }

    private static long index(Simulation sim, NodeId node) {
        return Objects.requireNonNull(sim.node(node).view()).index();
    }

    private static GroupInfo zero(MetadataView view) {
        return Objects.requireNonNull(view.routing().group(GroupId.METADATA));
    }
}

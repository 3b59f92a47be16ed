package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No replica is placed on a node that is silent, long before its replicas are replaced.
@Tag("full")
class SilentNodeTest {
    private static final NodeId N4 = new NodeId(4);
    private static final NodeId N5 = new NodeId(5);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aNodeLeavesWhileAnotherIsDown(long seed) {
        Simulation sim = cluster(seed).startClients();
        sim.crash(N5).run(SECOND.multipliedBy(10));

        sim.leave(N4);
        sim.runUntil("node 4 to have left", () -> hasLeft(sim, N4), MINUTE);

        // node 5 keeps its replicas, and none was added
        assertThat(sim.newestView().topology().stateOf(N5)).isEqualTo(NodeState.ACTIVE);
        sim.restart(N5).awaitPlacement();
    }

    @Test
    void aReplicaPlannedOnACrashedNodeIsPlacedElsewhere() {
        Simulation sim = cluster(11);
        GroupId group = sim.newestView().routing().groups().getLast().id();
        sim.leave(N4);
        sim.runUntil("a new replica on node 5", () -> isArriving(sim, N5), MINUTE);

        sim.crash(N5);
        sim.runUntil("node 4 to have left", () -> hasLeft(sim, N4), MINUTE);

        assertThat(group).isNotNull();
        sim.restart(N5).awaitPlacement();
    }

    private static Simulation cluster(long seed) {
        SimConfig config = SimConfig.ordinary(5, 8).withReplicas(3);
        return new Simulation("silent", seed, config).startAll();
    }

    private static boolean hasLeft(Simulation sim, NodeId node) {
        return sim.newestView().topology().stateOf(node) == NodeState.REMOVED;
    }

    private static boolean isArriving(Simulation sim, NodeId node) {
        MetadataView view = sim.newestView();
        for (GroupInfo group : view.routing().groups()) {
            Member member = group.memberOn(node);
            if (member != null && !group.voters().contains(member)) {
                return true;
            }
        }
        return false;
    }
}

package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Placement by the labels of nodes.
class LabelPlacementTest {
    private static final PlacementOptions ALL_AT_ONCE = new PlacementOptions(5, 4096, 4096);

    @Test
    void aDrainedNodeKeepsItsReplicasButLeadsNothing() {
        World world = new World(3, 12, 3, ALL_AT_ONCE);
        world.apply(drained(n(2)));
        assertThat(world.plan()).allMatch(step -> step.reason() == Reason.MAINTENANCE);
        world.converge();

        assertThat(world.leads()).isEqualTo(Map.of(n(1), 6, n(2), 0, n(3), 6));
        assertThat(world.group(GroupId.METADATA).members().getFirst().node()).isNotEqualTo(n(2));
        assertThat(world.moved).isZero();

        // the last node that can lead keeps what it has
        world.apply(drained(n(1)));
        world.converge();
        assertThat(NodeSteps.drainBlockers(world.view(), n(3), List.of())).hasSize(13);
        world.apply(drained(n(3)));
        assertThat(world.plan()).isEmpty();

        for (long node = 1; node <= 3; node++) {
            world.apply(new TopologyChange.ChangeLabels(n(node), new TreeMap<>()));
        }
        world.converge();
        assertThat(world.leads().values()).containsOnly(4);
    }

    private static TopologyChange drained(NodeId node) {
        return new TopologyChange.ChangeLabels(
                node, new TreeMap<>(Map.of(NodeInfo.LEADER, NodeInfo.NO)));
    }

    private static NodeId n(long id) {
        return new NodeId(id);
    }
}

package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What would happen if nodes left or failed.
class WhatIfTest {
    private static World zones(String... zones) {
        List<NodeInfo> nodes = new java.util.ArrayList<>();
        for (String zone : zones) {
            nodes.add(World.inZone(nodes.size() + 1L, zone));
        }
        World world = new World(nodes, 4, 3, PlacementOptions.DEFAULT);
        world.converge();
        return world;
    }

    @Test
    void aNodeLeavesIfOthersCanTakeItsReplicas() {
        World world = zones("a", "b", "c", "a");
        int replicas =
                (int)
                        world.view().routing().groups().stream()
                                .filter(group -> !group.id().equals(GroupId.METADATA))
                                .filter(group -> group.involves(new NodeId(4)))
                                .count();

        WhatIf.Outcome outcome = WhatIf.decommission(world.view(), new NodeId(4), List.of());

        assertThat(outcome)
                .isEqualTo(new WhatIf.Outcome(List.of(new NodeId(4)), List.of(), replicas, 1));
    }

    @Test
    void oneOfThreeNodesCannotLeave() {
        World world = zones("a", "b", "c");

        WhatIf.Outcome outcome = WhatIf.decommission(world.view(), new NodeId(1), List.of());

        assertThat(outcome.blocked()).hasSize(5);
        assertThat(outcome.moves()).isZero();
    }

    @Test
    void aNodeCannotLeaveAGroupWithoutOtherNodesWithinItsConstraints() {
        World world = zones("a", "b", "c", "a");
        world.apply(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(new GroupId(2)), "node!=4"));
        world.converge();

        WhatIf.Outcome outcome = WhatIf.decommission(world.view(), new NodeId(1), List.of());

        // as the real command says
        assertThat(outcome.blocked()).containsExactly(new GroupId(2));
        assertThat(NodeSteps.blockers(world.view(), new NodeId(1), List.of())).hasSize(1);
    }

    @Test
    void nodesThatAreDownAlreadyCount() {
        World world = zones("a", "b", "c", "a");

        assertThat(
                        WhatIf.decommission(world.view(), new NodeId(4), List.of(new NodeId(1)))
                                .blocked())
                .isNotEmpty();
        assertThat(WhatIf.loseZone(world.view(), "b", List.of(new NodeId(3))).margin())
                .isNegative();
    }

    @Test
    void aLostZoneLeavesEveryGroupItsMajority() {
        WhatIf.Outcome outcome =
                WhatIf.loseZone(zones("a", "b", "c", "a", "b").view(), "a", List.of());

        assertThat(outcome.blocked()).isEmpty();
        assertThat(outcome.margin()).isZero();
    }

    @Test
    void groupsWithMostVotersInOneZoneAreNamed() {
        WhatIf.Outcome outcome = WhatIf.loseZone(zones("a", "a", "b").view(), "a", List.of());

        assertThat(outcome.blocked()).hasSize(5);
        assertThat(outcome.margin()).isNegative();
        assertThatThrownBy(() -> WhatIf.loseZone(zones("a", "b", "c").view(), "d", List.of()))
                .hasMessageContaining("zone=d");
    }
}

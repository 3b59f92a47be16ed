package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// With three zones, the loss of one costs no group its majority, whatever happened before.
@Tag("full")
@Tag("always")
class ZoneLossTest {
    private static final PlacementOptions ALL_AT_ONCE = new PlacementOptions(5, 4096, 4096);
    private static final List<String> ZONES = List.of("a", "b", "c");
    private static final int GROUPS_MAX = 20;

    private static String zone(long node) {
        return ZONES.get((int) (node % ZONES.size()));
    }

    private static void assertEachZoneMayFail(World world, String when) {
        for (GroupInfo group : world.view().routing().groups()) {
            Map<String, Integer> voters = new TreeMap<>();
            group.members()
                    .forEach(member -> {
                        NodeInfo node =
                                Objects.requireNonNull(world.view().topology().node(member.node()));
                        voters.merge(node.labels().getOrDefault("zone", ""), 1, Integer::sum);
                    });
            int all = group.members().size();
            assertThat(voters.values())
                    .as("%s %s: voters of %s by zone: %s", when, group.id(), all, voters)
                    .allMatch(lost -> 2 * (all - lost) > all);
        }
    }

    /// Nodes that were founded without zones, labelled afterwards, as an operator does.
    private static World labelled(int nodes, int groups, int replicas) {
        World world = new World(nodes, groups, replicas, ALL_AT_ONCE);
        world.converge();
        for (long id = 1; id <= nodes; id++) {
            world.apply(
                    new TopologyChange.ChangeLabels(
                            new NodeId(id), new TreeMap<>(Map.of("zone", zone(id)))));
        }
        world.converge();
        return world;
    }

    private static void join(World world, long id) {
        world.apply(
                new TopologyChange.Join(World.inZone(id, zone(id)).withState(NodeState.LEARNER)));
        world.converge();
    }

    private static void leave(World world, long id) {
        world.apply(new TopologyChange.StartDecommission(new NodeId(id)));
        world.converge();
        assertThat(world.view().topology().stateOf(new NodeId(id))).isEqualTo(NodeState.REMOVED);
    }

    @ParameterizedTest
    @CsvSource({"3,3", "5,3", "6,3", "5,5", "6,5"})
    void aLostZoneCostsNoGroupItsMajority(int nodes, int replicas) {
        for (int groups = 1; groups <= GROUPS_MAX; groups++) {
            World world = labelled(nodes, groups, replicas);
            assertEachZoneMayFail(world, groups + " groups");

            // when each node is replaced by one in the same zone, and others come and go
            int next = nodes + 1;
            for (long old = 1; old <= nodes; old++, next++) {
                while (!zone(next).equals(zone(old))) {
                    next++;
                }
                join(world, next);
                assertEachZoneMayFail(world, groups + " groups, joined " + next);
                leave(world, old);
                assertEachZoneMayFail(world, groups + " groups, left " + old);
            }
        }
    }

    @Test
    void aClusterThatGrewAndShrankIsBalanced() {
        for (int groups = 1; groups <= GROUPS_MAX; groups++) {
            World world = new World(3, groups, 3, ALL_AT_ONCE);
            world.converge();
            for (long id : List.of(4L, 5L)) {
                world.join(id);
                world.converge();
                assertBalanced(world, groups);
            }
            for (long id : List.of(1L, 4L)) {
                leave(world, id);
                assertBalanced(world, groups);
            }
            assertThat(world.loads().keySet())
                    .isEqualTo(Set.of(new NodeId(2), new NodeId(3), new NodeId(5)));
            assertThat(world.group(GroupId.METADATA).members()).hasSize(3);
        }
    }

    private static void assertBalanced(World world, int groups) {
        assertThat(World.spread(world.loads()))
                .as("replicas of %d groups by node: %s", groups, world.loads())
                .isLessThanOrEqualTo(1);
        assertThat(World.spread(world.leads()))
                .as("leaders of %d groups by node: %s", groups, world.leads())
                .isLessThanOrEqualTo(1);
    }
}

package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Conditions on the nodes that have replicas. [World] checks that no step costs a group a replica.
class ConstraintsTest {
    private static final GroupId FIRST = new GroupId(1);

    private static World world(String... zones) {
        List<NodeInfo> nodes = new ArrayList<>();
        for (String zone : zones) {
            nodes.add(World.inZone(nodes.size() + 1L, zone));
        }
        World world = new World(nodes, 8, 3, PlacementOptions.DEFAULT);
        world.converge();
        return world;
    }

    private static void constrain(World world, @Nullable GroupId group, String conditions) {
        new PlacementConstraints(world.view()).verify(group, conditions);
        world.apply(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(group), conditions));
    }

    private static List<Long> nodes(World world, GroupId group) {
        return world.group(group).members().stream()
                .map(member -> member.node().value())
                .sorted()
                .toList();
    }

    @Test
    void wordsThatNoNodeHasAreNamed() {
        PlacementConstraints constraints =
                new PlacementConstraints(world("a", "b", "c", "a").view());

        assertThat(constraints.remarks("zoen!=a zone!=A,b node!=7"))
                .containsExactly(
                        "No node has zoen=a.",
                        "No node has zone=A; the values are [a, b, c].",
                        "No node has node=7; the values are [1, 2, 3, 4].");
        assertThat(constraints.remarks("node!=4 zone=a,b,c")).isEmpty();
        assertThatThrownBy(() -> constraints.verify(new GroupId(1), "zone=A,B"))
                .hasMessage(
                        "g1 needs 3 nodes, and only 0 satisfy \"zone=A,B\": []. No node has zone=A;"
                                + " the values are [a, b, c]. No node has zone=B; the values are"
                                + " [a, b, c]. Label or add nodes first.");
    }

    @Test
    void constraintsOfARemovedGroupAreForgotten() {
        World world = world("a", "b", "c", "a");
        world.apply(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(new GroupId(77)), "node!=1"));

        assertThat(new PlacementConstraints(world.view()).isEmpty()).isTrue();
    }

    @Test
    void aGroupIsPinnedToAZoneAndFreedAgain() {
        World world = world("a", "a", "a", "b", "b");
        constrain(world, FIRST, "zone=a");
        assertThat(world.plan()).allMatch(step -> step.reason() == Reason.CONSTRAINT);
        world.converge();
        assertThat(nodes(world, FIRST)).containsExactly(1L, 2L, 3L);
        assertThat(World.spread(world.loads())).isLessThanOrEqualTo(1);

        // new groups that are split off stay there, too
        world.apply(HotGroup.creation(world.view(), FIRST, List.of(new VShardId(0)), "a test"));
        world.converge();
        assertThat(nodes(world, new GroupId(9))).containsExactly(1L, 2L, 3L);

        constrain(world, FIRST, "");
        world.converge();
        assertThat(nodes(world, FIRST)).containsAnyOf(4L, 5L);
    }

    @Test
    void aNodeIsExcludedForAllGroups() {
        World world = world("a", "b", "c", "d", "e");
        constrain(world, null, "node!=2 disk!=slow");
        world.apply(label(3, "disk", "slow"));
        assertThatThrownBy(() -> constrain(world, FIRST, "zone!=a"))
                .hasMessage(
                        "g1 needs 3 nodes, and only 2 satisfy \"zone!=a node!=2 disk!=slow\": [n4,"
                                + " n5]. Label or add nodes first.");
        world.converge();

        for (GroupInfo group : world.dataGroups()) {
            assertThat(nodes(world, group.id())).containsExactly(1L, 4L, 5L);
        }
        assertThat(NodeSteps.blockers(world.view(), new NodeId(4), List.of())).hasSize(8);
        assertThat(NodeSteps.blockers(world.view(), new NodeId(2), List.of())).isEmpty();
    }

    private static TopologyChange label(long node, String key, String value) {
        return new TopologyChange.ChangeLabels(new NodeId(node), new TreeMap<>(Map.of(key, value)));
    }

    @Test
    void aReplicaIsOutsideTheConstraintsOnlyWhileNoOtherNodeIsLeft() {
        World world = world("a", "a", "a", "b", "b");
        constrain(world, FIRST, "zone=a");
        world.converge();

        world.lost.add(new NodeId(1));
        world.converge();
        PlacementConstraints constraints = new PlacementConstraints(world.view());
        assertThat(nodes(world, FIRST)).hasSize(3).contains(2L, 3L).doesNotContain(1L);
        assertThat(constraints.violatedBy(FIRST)).hasSize(1);

        world.lost.clear();
        world.converge();
        assertThat(nodes(world, FIRST)).containsExactly(1L, 2L, 3L);
    }

    @Test
    void invalidConditionsAreRefusedAndIgnored() {
        World world = world("a", "b", "c");
        PlacementConstraints constraints = new PlacementConstraints(world.view());
        for (String wrong : List.of("zone", "zone==a", "=a", "zone=a,", "zone<a")) {
            assertThatThrownBy(() -> constraints.verify(null, wrong))
                    .hasMessageContaining("\"%s\" is not a condition such as".formatted(wrong));
        }
        assertThatThrownBy(() -> constraints.verify(new GroupId(77), "zone=a"))
                .hasMessage("There is no group of data g77.");
        world.apply(
                new MetadataEntry.SetClusterSetting(PlacementConstraints.setting(null), "zone<a"));
        assertThat(world.plan()).isEmpty();
    }

    /// Random constraints, also such that cannot be satisfied: planning ends, and replicas are in
    /// the wrong place only if there are too few suitable nodes.
    @TestFactory
    Stream<DynamicTest> placementEndsWithAllReplicasWhereTheyMayBe() {
        long first = Long.getLong("sim.seed", 1);
        long count = Long.getLong("sim.seed") != null ? 1 : Long.getLong("sim.seeds", 40);
        return LongStream.range(first, first + count)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed=" + seed, () -> run(seed)));
    }

    private static void run(long seed) {
        Random random = new Random(seed);
        String[] zones = new String[4 + random.nextInt(6)];
        Arrays.setAll(zones, _ -> List.of("a", "b", "c").get(random.nextInt(3)));
        World world = world(zones);
        for (int round = 0; round < 5; round++) {
            GroupId group = random.nextInt(4) == 0 ? null : new GroupId(1 + random.nextInt(8));
            String conditions =
                    List.of("", "zone=a", "zone!=a", "zone=b,c", "node!=1 zone!=b")
                            .get(random.nextInt(5));
            world.apply(
                    new MetadataEntry.SetClusterSetting(
                            PlacementConstraints.setting(group), conditions));
            world.place();
            if (random.nextBoolean()) {
                world.converge();
            }
        }
        world.converge();

        PlacementConstraints constraints = new PlacementConstraints(world.view());
        for (GroupInfo group : world.dataGroups()) {
            long suitable =
                    world.nodeIds().stream()
                            .filter(node -> constraints.allow(group.id(), node))
                            .count();
            assertThat(group.members()).extracting(Member::node).doesNotHaveDuplicates().hasSize(3);
            assertThat(constraints.violatedBy(group.id()))
                    .as("seed %d: %s with %s", seed, group.id(), constraints.of(group.id()))
                    .hasSize((int) Math.max(0, 3 - suitable));
        }
    }
}

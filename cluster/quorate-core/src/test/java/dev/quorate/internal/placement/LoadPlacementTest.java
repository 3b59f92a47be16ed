package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.internal.placement.Rebalancer.Shift;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Placement by load: moves of vShards between groups, and of leaders between nodes.
class LoadPlacementTest {
    private static final NodeLoad IDLE = new NodeLoad(List.of(), List.of(), 0);

    private final Random random = new Random(7);

    /// All nodes report, but only the first has clients.
    private static ClusterLoad load(World world, long[] writes, Set<NodeId> slow) {
        List<NodeLoad.VShard> vshards = new ArrayList<>();
        for (int v = 0; v < writes.length; v++) {
            if (writes[v] > 0) {
                vshards.add(new NodeLoad.VShard(new VShardId(v), writes[v], 0, 0));
            }
        }
        NodeLoad one = new NodeLoad(vshards, List.of(), 0);
        TreeMap<NodeId, NodeLoad> nodes = new TreeMap<>();
        world.nodeIds().forEach(id -> nodes.put(id, IDLE));
        nodes.put(new NodeId(1), one);
        return new ClusterLoad(nodes, slow);
    }

    /// A few vShards have most of the load.
    private long[] uneven() {
        long[] writes = new long[VShardId.COUNT];
        for (int v = 0; v < VShardId.COUNT; v++) {
            writes[v] = 1L + 20_000 / (1 + random.nextInt(1_000));
        }
        return writes;
    }

    private long[] noisy(long[] writes) {
        long[] noisy = writes.clone();
        for (int v = 0; v < writes.length; v++) {
            noisy[v] = writes[v] * (95 + random.nextInt(11)) / 100;
        }
        return noisy;
    }

    private static World balanced(int nodes) {
        List<NodeInfo> infos = World.infos(nodes);
        infos.replaceAll(node -> node.withWire(new VersionRange(1, Decision.VERSION)));
        World world =
                new World(infos, Math.max(2, nodes), Math.min(3, nodes), PlacementOptions.DEFAULT);
        world.converge();
        return world;
    }

    private static void carryOut(World world, List<Shift> plan) {
        for (Shift shift : plan) {
            world.apply(shift.entry(world.view()));
            arrive(world);
        }
    }

    /// Completes the moves of vShards.
    static void arrive(World world) {
        for (VShardMoves.Row row : world.view().vshardMoves().rows()) {
            world.apply(
                    new RoutingChange.ReassignVShard(
                            row.vshard(), row.target(), new NodeId(1), row.epoch()));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 16, 50, 160})
    void fewMovesEvenTheLoadAndThenNothingMoves(int nodes) {
        World world = balanced(nodes);
        long[] writes = uneven();
        Set<VShardId> moved = new HashSet<>();
        int rounds = 0;
        for (int quiet = 0; quiet < 5; rounds++) {
            ClusterLoad load = load(world, noisy(writes), Set.of());
            List<Shift> plan = Rebalancer.plan(world.view(), load, 1);
            assertThat(Rebalancer.plan(world.view(), load, 1)).isEqualTo(plan);
            int before = moved.size();
            for (Shift shift : plan) {
                for (VShardId vshard : shift.vshards()) {
                    assertThat(moved.add(vshard)).as("%s moves again", vshard).isTrue();
                }
            }
            assertThat(moved.size() - before).isLessThanOrEqualTo(Rebalancer.MOVES_MAX);
            carryOut(world, plan);
            quiet = plan.isEmpty() ? quiet + 1 : 0;
            assertThat(rounds).isLessThan(100);
        }
        assertThat(moved).hasSizeLessThan(VShardId.COUNT / 2);
    }

    @Test
    void theLoadSpreadsFromAHotGroup() {
        World world = balanced(3);
        long[] writes = new long[VShardId.COUNT];
        GroupId hot = new GroupId(2);
        world.view().routing().vshardsOf(hot).forEach(vshard -> writes[vshard.value()] = 100);

        for (int round = 0; round < 30; round++) {
            carryOut(world, Rebalancer.plan(world.view(), load(world, writes, Set.of()), 1));
        }

        long left =
                world.view().routing().vshardsOf(hot).stream()
                        .filter(v -> writes[v.value()] > 0)
                        .count();
        assertThat(left).isBetween(110L, 130L);
    }

    /// The first group's state machine works for this time per second, on the first node.
    private static ClusterLoad working(World world, long[] writes, long micros) {
        ClusterLoad load = load(world, writes, Set.of());
        TreeMap<NodeId, NodeLoad> nodes = new TreeMap<>(load.nodes());
        List<NodeLoad.VShard> vshards = load.nodes().get(new NodeId(1)).vshards();
        List<NodeLoad.Group> groups = List.of(new NodeLoad.Group(new GroupId(1), micros, 0));
        nodes.put(new NodeId(1), new NodeLoad(vshards, groups, 0));
        return new ClusterLoad(nodes, Set.of());
    }

    @Test
    void aGroupThatWorksMostOfTheTimeIsSplitIfNoMoveHelps() {
        World world = balanced(3);
        long[] writes = new long[VShardId.COUNT];
        Arrays.fill(writes, 10);
        assertThat(Rebalancer.plan(world.view(), working(world, writes, 400_000), 1)).isEmpty();

        ClusterLoad hot = working(world, writes, 700_000);
        Shift split = Rebalancer.plan(world.view(), hot, 1).getFirst();
        assertThat(split.from()).isEqualTo(new GroupId(1));
        assertThat(split.to()).isNull();
        assertThat(split.cause()).isEqualTo("the state machine of g1 worked 70 % of the time");
        carryOut(world, List.of(split));
        assertThat(world.view().decisions().rows().getLast().decision())
                .isEqualTo(
                        Decision.onVShards(
                                split.vshards(), split.from(), new GroupId(4), split.cause()));

        // the new group takes load from the others too
        List<Shift> next = Rebalancer.plan(world.view(), hot, 1);
        assertThat(next).isNotEmpty().allMatch(shift -> new GroupId(4).equals(shift.to()));
    }

    @Test
    void aGroupWithFewButLongCommandsIsHalvedToo() {
        World world = balanced(3);
        int vshards = world.view().routing().vshardsOf(new GroupId(1)).size();
        long[] writes = new long[VShardId.COUNT];
        for (VShardId measured : world.view().routing().vshardsOf(new GroupId(1)).subList(0, 20)) {
            writes[measured.value()] = 1;
        }

        Shift split = Rebalancer.plan(world.view(), working(world, writes, 900_000), 1).getFirst();

        assertThat(split.vshards()).hasSize(vshards / 2);
        assertThat(split.vshards().stream().filter(one -> writes[one.value()] > 0)).hasSize(10);
    }

    @Test
    void aSingleHotVShardCausesNoSplit() {
        World world = balanced(1);
        long[] writes = new long[VShardId.COUNT];
        Arrays.fill(writes, 0, 10, 1);
        writes[world.view().routing().vshardsOf(new GroupId(1)).getFirst().value()] = 10_000;

        assertThat(Rebalancer.plan(world.view(), working(world, writes, 900_000), 1)).isEmpty();
    }

    /// Splits the first group.
    private static void split(World world) {
        List<VShardId> taken = world.view().routing().vshardsOf(new GroupId(1)).subList(0, 9);
        world.apply(HotGroup.creation(world.view(), new GroupId(1), taken, "a test"));
        arrive(world);
    }

    private static ClusterLoad cold(World world, long[] writes, long... groups) {
        ClusterLoad load = load(world, writes, Set.of());
        return new ClusterLoad(
                load.nodes(),
                Set.of(),
                Arrays.stream(groups).mapToObj(GroupId::new).collect(Collectors.toSet()),
                /* isSteady= */ true);
    }

    @Test
    void groupsMoreThanAtTheFoundingAreMergedWhenTheyAreCold() {
        World world = balanced(3);
        long[] idle = new long[VShardId.COUNT];
        long later = Rebalancer.REST_MICROS + 1;
        assertThat(Rebalancer.plan(world.view(), cold(world, idle, 1, 2, 3), later)).isEmpty();
        split(world);

        assertThat(Rebalancer.plan(world.view(), cold(world, idle, 1, 2, 3, 4), 1)).isEmpty();
        assertThat(Rebalancer.plan(world.view(), cold(world, idle, 4), later)).isEmpty();
        List<Shift> plan = Rebalancer.plan(world.view(), cold(world, idle, 2, 3, 4), later);

        assertThat(plan).hasSize(1).allMatch(Shift::isMerge);
        assertThat(plan.getFirst().from()).isEqualTo(new GroupId(4));
        assertThat(plan.getFirst().vshards()).hasSize(9);
        world.apply(plan.getFirst().entry(world.view()));
        assertThat(Rebalancer.plan(world.view(), cold(world, idle, 1, 2, 3), later)).isEmpty();
        GroupMerges.next(world.view()).forEach(world::apply);
        arrive(world);
        world.apply(new MetadataEntry.SetClusterSetting(ArchiveSettings.ARCHIVE, "/backups"));
        assertThat(GroupMerges.next(world.view())).as("the archive has not read it").isEmpty();
        world.apply(new MetadataEntry.SetClusterSetting(ArchiveSettings.READ, "g4"));
        GroupMerges.next(world.view()).forEach(world::apply);
        assertThat(world.view().routing().group(new GroupId(4))).isNull();
        assertThat(world.view().decisions().rows().getLast().decision().cause())
                .isEqualTo("g4 and g3 have had next to nothing to do for half an hour");
    }

    @Test
    void coldGroupsAreNotMergedIfTheBalanceWouldMoveTheirVShardsAgain() {
        World world = balanced(3);
        split(world);
        long later = Rebalancer.REST_MICROS + 1;
        long[] even = new long[VShardId.COUNT];
        for (long group = 1; group <= 4; group++) {
            List<VShardId> vshards = world.view().routing().vshardsOf(new GroupId(group));
            vshards.subList(0, 9).forEach(vshard -> even[vshard.value()] = 50);
        }

        assertThat(Rebalancer.plan(world.view(), cold(world, even, 1, 2, 3, 4), later)).isEmpty();
    }

    @Test
    void vshardsRestAfterAMove() {
        World world = balanced(3);
        long[] writes = new long[VShardId.COUNT];
        List<VShardId> busy = world.view().routing().vshardsOf(new GroupId(2)).subList(0, 30);
        busy.forEach(vshard -> writes[vshard.value()] = 1_000);
        carryOut(world, Rebalancer.plan(world.view(), load(world, writes, Set.of()), 1));

        // now the load is where they went
        busy.forEach(vshard -> writes[vshard.value()] = 0);
        GroupId next = new GroupId(3);
        for (VShardId vshard : busy) {
            writes[vshard.value()] =
                    next.equals(world.view().routing().groupOf(vshard)) ? 5_000 : 0;
        }
        ClusterLoad load = load(world, writes, Set.of());

        assertThat(Rebalancer.plan(world.view(), load, Rebalancer.REST_MICROS)).isEmpty();
        assertThat(Rebalancer.plan(world.view(), load, Rebalancer.REST_MICROS + 1)).isNotEmpty();
    }

    @Test
    void nothingMovesWhilePlacementIsPaused() {
        World world = balanced(3);
        long[] writes = new long[VShardId.COUNT];
        world.view().routing().vshardsOf(new GroupId(2)).forEach(v -> writes[v.value()] = 100);
        ClusterLoad load = load(world, writes, Set.of());
        assertThat(Rebalancer.automatic(world.view(), load, 1)).isEmpty();
        world.apply(setting(ClusterSettings.REBALANCE, Rebalancer.AUTO));
        assertThat(Rebalancer.automatic(world.view(), load, 1)).isNotEmpty();

        world.apply(setting(ClusterSettings.PLACEMENT, Placement.PAUSED));

        assertThat(Rebalancer.automatic(world.view(), load, 1)).isEmpty();
    }

    private static MetadataEntry setting(String name, String value) {
        return new MetadataEntry.SetClusterSetting(name, value);
    }

    @Test
    void groupsOnNodesThatLeaveGetNothing() {
        World world = balanced(5);
        world.apply(new TopologyChange.StartDecommission(new NodeId(5)));
        long[] writes = new long[VShardId.COUNT];
        for (VShardId vshard : world.view().routing().vshardsOf(new GroupId(1))) {
            writes[vshard.value()] = 100;
        }

        List<Shift> plan = Rebalancer.plan(world.view(), load(world, writes, Set.of()), 1);

        assertThat(plan).isNotEmpty();
        for (Shift shift : plan) {
            GroupInfo target = world.view().routing().group(shift.to());
            assertThat(target.members()).extracting(Member::node).doesNotContain(new NodeId(5));
        }
    }

    @Test
    void leadersOfBusyGroupsAreSpreadWithoutOscillation() {
        World world = new World(3, 6, 3, PlacementOptions.DEFAULT);
        world.converge();
        NodeId busy = leader(world, 1);
        long[] writes = new long[VShardId.COUNT];
        for (GroupInfo group : world.view().routing().groups()) {
            if (!group.id().equals(GroupId.METADATA)
                    && group.members().getFirst().node().equals(busy)) {
                world.view().routing().vshardsOf(group.id()).forEach(v -> writes[v.value()] = 50);
            }
        }

        ClusterLoad beginning =
                new ClusterLoad(
                        load(world, writes, Set.of()).nodes(),
                        Set.of(),
                        Set.of(),
                        /* isSteady= */ false);
        assertThat(
                        Placement.next(
                                world.view(),
                                SilentNodes.NONE,
                                beginning,
                                PlacementOptions.DEFAULT))
                .isEmpty();

        int changes = 0;
        for (int round = 0; round < 50; round++) {
            List<PlacementStep> steps =
                    Placement.next(
                            world.view(),
                            SilentNodes.NONE,
                            load(world, noisy(writes), Set.of()),
                            PlacementOptions.DEFAULT);
            assertThat(steps).allMatch(step -> step.reason() == Reason.LOAD);
            changes += steps.size();
            if (!steps.isEmpty()) {
                world.apply(Placement.batch(steps, Decision.VERSION));
            }
        }

        assertThat(changes).isBetween(1, 2);
        assertThat(world.view().decisions().rows()).isNotEmpty();
    }

    @Test
    void slowNodesLoseTheirLeaderships() {
        World world = balanced(3);
        NodeId slow = leader(world, 1);
        ClusterLoad load = load(world, new long[VShardId.COUNT], Set.of(slow));

        List<PlacementStep> steps =
                Placement.next(world.view(), SilentNodes.NONE, load, PlacementOptions.DEFAULT);
        assertThat(steps).isNotEmpty().allMatch(step -> step.reason() == Reason.SLOW);
        world.apply(Placement.batch(steps, Decision.VERSION));

        for (long group = 1; group <= 3; group++) {
            assertThat(leader(world, group)).isNotEqualTo(slow);
        }
        assertThat(Placement.next(world.view(), SilentNodes.NONE, load, PlacementOptions.DEFAULT))
                .isEmpty();
    }

    private static NodeId leader(World world, long group) {
        return world.view().routing().group(new GroupId(group)).members().getFirst().node();
    }
}

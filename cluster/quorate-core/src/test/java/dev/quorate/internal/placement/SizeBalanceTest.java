package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.placement.Rebalancer.Shift;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Groups with much stored data give vShards away.
class SizeBalanceTest {
    private static final GroupId FIRST = new GroupId(1);
    private static final long LATER = Rebalancer.REST_MICROS + 1;
    private static final long MIB = 1 << 20;

    private World world = world(4);
    private final TreeMap<VShardId, Long> stored = new TreeMap<>();
    private final List<NodeLoad.VShard> busy = new ArrayList<>();
    private Set<GroupId> cold = Set.of();

    private static World world(int groups) {
        List<NodeInfo> infos = World.infos(3);
        infos.replaceAll(node -> node.withWire(new VersionRange(1, Decision.VERSION)));
        World world = new World(infos, groups, 3, PlacementOptions.DEFAULT);
        world.converge();
        return world;
    }

    private List<VShardId> vshards(long group) {
        return world.view().routing().vshardsOf(new GroupId(group));
    }

    /// Stores about so much in each group.
    private void store(long... mibs) {
        for (int group = 1; group <= mibs.length; group++) {
            List<VShardId> owned = vshards(group);
            long each = mibs[group - 1] * MIB / owned.size();
            owned.forEach(one -> stored.put(one, each));
        }
    }

    private List<Shift> plan() {
        TreeMap<NodeId, NodeLoad> nodes = new TreeMap<>();
        world.nodeIds().forEach(node -> nodes.put(node, new NodeLoad(List.of(), List.of(), 0)));
        nodes.put(new NodeId(1), new NodeLoad(busy, List.of(), 0));
        ClusterLoad load = new ClusterLoad(nodes, Set.of(), cold, /* isSteady= */ true, stored);
        return Rebalancer.plan(world.view(), load, LATER);
    }

    private List<Long> sizes() {
        return world.dataGroups().stream()
                .map(group -> world.view().routing().vshardsOf(group.id()))
                .map(owned -> owned.stream().mapToLong(stored::get).sum())
                .toList();
    }

    /// Carries out plans until there is none.
    private List<Shift> repeat() {
        List<Shift> done = new ArrayList<>();
        for (List<Shift> plan = plan(); !plan.isEmpty(); plan = plan()) {
            for (Shift shift : plan) {
                world.apply(shift.entry(world.view()));
                LoadPlacementTest.arrive(world);
                done.add(shift);
            }
            world.converge();
            assertThat(done).as("plans never end: %s", plan).hasSizeLessThan(300);
        }
        return done;
    }

    @Test
    void aLargeGroupGivesItsIdlestVShardsToTheSmallest() {
        store(12_800, 256, 0, 256);
        VShardId used = vshards(1).getFirst();
        busy.add(new NodeLoad.VShard(used, 10, 0, 0));

        Shift shift = plan().getFirst();

        assertThat(shift.from()).isEqualTo(FIRST);
        assertThat(shift.to()).isEqualTo(new GroupId(3));
        assertThat(shift.vshards()).hasSize(Rebalancer.MOVES_MAX).doesNotContain(used);
        assertThat(shift.cause())
                .isEqualTo("g1 stored 12800 MiB and g3 0 MiB, the mean is 3328 MiB");
    }

    @Test
    void smallOrSimilarGroupsKeepTheirVShards() {
        store(1_000, 0, 0, 0);
        assertThat(plan()).as("less than 1 GiB").isEmpty();

        store(14_000, 8_000, 8_000, 8_000);
        assertThat(plan()).as("less than one and a half times the mean").isEmpty();
    }

    @Test
    void aVShardWithMostOfTheDataStays() {
        store(0, 0, 0, 0);
        stored.put(vshards(1).getFirst(), 8L << 30);

        assertThat(plan()).isEmpty();
    }

    @Test
    void nothingMovesWhileTheSizeOfAGroupIsUnknown() {
        store(12_800, 256, 0);
        assertThat(plan()).as("older nodes do not report sizes").isEmpty();

        store(12_800, 256, 0, 0);
        assertThat(plan()).isNotEmpty();
    }

    @Test
    void aGroupIsSplitIfNoOtherHasRoomForHalfOfIt() {
        store(16_500, 9_000, 9_000, 9_000);
        Shift split = plan().getFirst();
        assertThat(split.from()).isEqualTo(FIRST);
        assertThat(split.to()).isNull();
        assertThat(split.cause())
                .isEqualTo("g1 stored 16500 MiB, and groups are split from 16384 MiB on");

        store(16_500, 9_000, 7_000, 9_000);
        assertThat(plan().getFirst().to()).isEqualTo(new GroupId(3));
    }

    @Test
    void dataStaysInGroupsWithTheSameConstraints() {
        store(12_800, 0, 0, 256);
        world.apply(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(FIRST), "node!=9"));
        assertThat(plan()).isEmpty();

        world.apply(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(new GroupId(4)), "node!=9"));
        assertThat(plan().getFirst().to()).isEqualTo(new GroupId(4));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 16})
    void plansEndAfterFewMoves(int groups) {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            world = world(groups);
            stored.clear();
            busy.clear();
            for (int v = 0; v < VShardId.COUNT; v++) {
                VShardId vshard = new VShardId(v);
                stored.put(vshard, (random.nextInt(100) * MIB) << random.nextInt(3));
                busy.add(new NodeLoad.VShard(vshard, random.nextInt(5) << seed % 5, 0, 0));
            }

            List<Shift> done = repeat();

            // idle groups that could be merged would undo a split
            cold = Set.copyOf(world.dataGroups().stream().map(one -> one.id()).toList());
            assertThat(plan()).as("seed %d after %d plans", seed, done.size()).isEmpty();
            cold = Set.of();
            assertThat(sizes())
                    .as("seed %d", seed)
                    .allMatch(bytes -> bytes <= SizeBalance.SPLIT_BYTES);
            assertThat(done.stream().mapToInt(shift -> shift.vshards().size()).sum())
                    .as("moves for seed %d", seed)
                    .isLessThan(2 * VShardId.COUNT);
        }
    }
}

package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Rules G8 to G11.
class LayoutTest {
    private static final GroupId FIRST = new GroupId(1);

    private World world = founded(3, ClusterVersion.V7);

    private static World founded(int nodes, int version) {
        List<NodeInfo> infos = World.infos(nodes);
        infos.replaceAll(node -> node.withWire(new VersionRange(1, version)));
        MetadataEntry.Batch spread =
                Founding.withFirstVersion(Founding.batch(new ClusterId(1, 2), infos, 16, 3), infos);
        World world = new World(Founding.compact(spread, infos), 3, PlacementOptions.DEFAULT);
        world.converge();
        return world;
    }

    private List<Integer> sizes() {
        return world.dataGroups().stream()
                .map(group -> world.view().routing().sizeOf(group.id()))
                .toList();
    }

    private void carryOut(MetadataEntry entry) {
        world.apply(entry);
        LoadPlacementTest.arrive(world);
    }

    private void set(String key, String value) {
        world.apply(new MetadataEntry.SetClusterSetting(key, value));
    }

    private ClusterLoad load(long bytes, long workMicros) {
        List<NodeLoad.VShard> busy =
                VShardId.all().stream().map(one -> new NodeLoad.VShard(one, 100, 0, 0)).toList();
        TreeMap<NodeId, NodeLoad> nodes = new TreeMap<>();
        world.nodeIds()
                .forEach(node ->
                        nodes.put(
                                node,
                                new NodeLoad(
                                        busy,
                                        List.of(new NodeLoad.Group(FIRST, workMicros, 0)),
                                        0)));
        return new ClusterLoad(
                nodes,
                Set.of(),
                Set.of(),
                /* isSteady= */ true,
                new TreeMap<>(Map.of(new VShardId(5), bytes)));
    }

    @Test
    void theFirstGroupHasAllVShardsAndTheBudgetsOfAllGroups() {
        MetadataView view = world.view();
        assertThat(sizes()).hasSize(16).startsWith(VShardId.COUNT);
        assertThat(view.routing().hasMoves()).isFalse();
        assertThat(view.routing().shareOf(FIRST)).isEqualTo(16);
        assertThat(view.routing().shareOf(new GroupId(2))).isOne();
        assertThat(Founding.firstOwner(new VShardId(7), view.settings())).isEqualTo(FIRST);
        assertThat(ClusterSettings.refusal(view.settings(), ClusterSettings.FIRST_LAYOUT, ""))
                .isNotNull();
    }

    @Test
    void moreFoundersThanReplicasFoundASpreadCluster() {
        world = founded(5, ClusterVersion.V7);
        assertThat(Layout.isCompact(world.view())).isFalse();
        assertThat(sizes()).containsOnly(64);
    }

    @Test
    void spreadingGivesTheLayoutOfASpreadFoundingAndReturningUndoesIt() {
        carryOut(Layout.spreading(world.view(), "test"));
        assertThat(VShardId.all())
                .allMatch(one ->
                        Founding.groupOf(one, 16).equals(world.view().routing().groupOf(one)));
        assertThat(world.view().routing().shareOf(FIRST)).isOne();
        assertThat(Layout.spreading(world.view(), "test").entries()).hasSize(1);

        carryOut(Layout.compacting(world.view(), "test"));
        assertThat(Layout.isCompact(world.view())).isTrue();
        assertThat(sizes()).startsWith(VShardId.COUNT);
    }

    @Test
    void spreadingEvensOutAnyLayout() {
        Random random = new Random(1);
        carryOut(HotGroup.creation(world.view(), FIRST, List.of(new VShardId(0)), "test"));
        for (int v = 1; v < VShardId.COUNT; v += 1 + random.nextInt(3)) {
            carryOut(
                    new VShardMove.Prepare(
                            new VShardId(v),
                            FIRST,
                            new GroupId(2 + random.nextInt(3)),
                            VShardMove.PAUSE_MICROS));
        }
        carryOut(Layout.spreading(world.view(), "test"));
        assertThat(sizes()).hasSize(17).containsOnly(60, 61);
    }

    @Test
    void onlySizeEndsCompactnessAndLoadGivesAdvice() {
        ClusterLoad busy = load(Layout.COMPACT_BYTES_MAX, 900_000);
        assertThat(Layout.automatic(world.view(), busy)).isEmpty();
        assertThat(Rebalancer.plan(world.view(), busy, Long.MAX_VALUE)).isEmpty();
        assertThat(Layout.advice(world.view(), busy)).contains("90 %", "rebalance spread");
        assertThat(Layout.advice(world.view(), load(0, 100_000))).isEmpty();

        ClusterLoad large = load(Layout.COMPACT_BYTES_MAX + 1, 0);
        Layout.automatic(world.view(), large).forEach(this::carryOut);
        assertThat(sizes()).containsOnly(64);
        assertThat(Layout.whyNotCompact(world.view(), large)).contains("would spread again");
        assertThat(Layout.advice(world.view(), large)).isEmpty();
        assertThat(Layout.advice(world.view(), load(0, 100_000)))
                .contains("10 %", "rebalance compact");
        assertThat(Layout.automatic(world.view(), load(0, 0))).isEmpty();
    }

    @Test
    void aFullDiskEndsCompactnessOnlyIfAnotherNodeHasRoom() {
        world.apply(
                new DiskAlerts(world.view())
                        .replacement(new NodeId(1), new DiskAlerts.DiskAlert(1, false)));
        assertThat(Layout.automatic(world.view(), ClusterLoad.UNKNOWN)).isEmpty();

        join(4);
        NodeId holder = world.view().routing().group(FIRST).members().getFirst().node();
        world.apply(
                new DiskAlerts(world.view())
                        .replacement(holder, new DiskAlerts.DiskAlert(2, false)));
        Layout.automatic(world.view(), ClusterLoad.UNKNOWN).forEach(this::carryOut);
        assertThat(sizes()).containsOnly(64);
    }

    private void join(long id) {
        world.apply(
                new TopologyChange.Join(
                        NodeInfo.joining(new NodeId(id), "h" + id + ":1", "")
                                .withWire(new VersionRange(1, ClusterVersion.V7))
                                .withState(NodeState.LEARNER)));
        world.converge();
    }

    @Test
    void dataStaysInGroupsWithConstraintsOfTheirOwn() {
        carryOut(Layout.spreading(world.view(), "test"));
        set(PlacementConstraints.setting(new GroupId(3)), "node!=9");
        assertThat(Layout.whyNotCompact(world.view(), ClusterLoad.UNKNOWN)).contains("g1 and g3");
        assertThat(Layout.whyNotSpread(world.view())).contains("g1 and g3");
    }

    @Test
    void aChangeWaitsForTheMovesOfTheLastOne() {
        world.apply(Layout.spreading(world.view(), "test"));
        assertThat(Layout.whyNotCompact(world.view(), ClusterLoad.UNKNOWN)).contains("are moving");
    }

    @Test
    void emptyGroupsDisplaceNoLeader() {
        Member leader = world.view().routing().group(FIRST).members().getFirst();
        for (GroupInfo group : world.dataGroups()) {
            List<Member> members = new ArrayList<>(group.members());
            members.sort(Comparator.comparing(member -> !member.node().equals(leader.node())));
            world.apply(new MetadataEntry.SetPlacement(group.id(), members));
        }
        assertThat(world.plan()).isEmpty();
    }

    @Test
    void thePlanNamesAChangeThatWasCutShort() {
        carryOut(
                new VShardMove.Prepare(
                        new VShardId(1), FIRST, new GroupId(2), VShardMove.PAUSE_MICROS));
        assertThat(Layout.advice(world.view(), load(0, 0)))
                .contains("1 vShards", "rebalance compact");
    }
}

package dev.quorate.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Compensation;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationPhase;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaMovesTest {
    private static final GroupId G1 = new GroupId(1);

    private static final NodeId N4 = new NodeId(4);

    private World world;
    private List<Member> prior;
    private Member source;
    private Member target;

    /// The preferred leader of g1 leaves, and its replicas of g0 and g1 begin to move.
    private void begin(int replicas, int version) {
        VersionRange wire = new VersionRange(1, version);
        world =
                new World(
                        World.infos(3).stream().map(node -> node.withWire(wire)).toList(),
                        1,
                        replicas,
                        PlacementOptions.DEFAULT);
        world.apply(
                new TopologyChange.Join(
                        NodeInfo.joining(N4, "h4:1", "")
                                .withWire(wire)
                                .withState(NodeState.LEARNER)));
        world.converge();
        prior = group().members();
        source = prior.getFirst();
        world.apply(new TopologyChange.StartDecommission(source.node()));
        control();
        target = group().members().getLast();
    }

    private List<MetadataEntry> control() {
        List<MetadataEntry> entries = ReplicaMoves.entries(world.view(), world.plan());
        entries.forEach(world::apply);
        return entries;
    }

    private GroupInfo group() {
        return world.group(G1);
    }

    private MigrationStateTable.Row row() {
        return world.view().migrations().rowOf(G1);
    }

    private MoveProgress withLearner(Member leader, long term, Member... caughtUp) {
        return new MoveProgress(
                world.view(),
                group(),
                new GroupInfo.Configuration(50, prior, List.of(), List.of(target)),
                leader,
                term,
                List.of(caughtUp));
    }

    private MoveProgress swapped(long term) {
        return new MoveProgress(
                world.view(),
                group(),
                new GroupInfo.Configuration(60, group().members(), List.of(), List.of()),
                target,
                term,
                List.of());
    }

    private List<String> why() {
        return world.view().decisions().rows().stream().map(row -> row.decision().cause()).toList();
    }

    private MetadataOutcome outcome(MetadataEntry entry) {
        return new MetadataState(world.view()).apply(world.view().index() + 1, 1, entry).outcome();
    }

    @Test
    void aMoveGoesOnAfterItsConfigurationWasReportedWithTheIndexOfASnapshot() {
        // given a report of a leader whose log begins after the configuration's entry
        begin(3, ClusterVersion.V4);
        world.apply(
                new RoutingChange.ReportConfiguration(G1, 55, prior, List.of(), List.of(target)));

        // when a leader that has the entry reports its progress
        Member leader = prior.getLast();
        world.apply(withLearner(leader, 2, target).report());

        // then
        assertThat(withLearner(leader, 2, target).promotable()).containsExactly(target);
    }

    @Test
    void aLeaderWithAnEarlierConfigurationReportsNothing() {
        begin(3, ClusterVersion.V4);
        world.apply(
                new RoutingChange.ReportConfiguration(
                        G1, 55, group().members(), List.of(), List.of()));

        assertThat(withLearner(prior.getLast(), 2, target).report()).isNull();
    }

    @Test
    void eachLeaderResumesFromTheLastCheckpoint() {
        begin(3, ClusterVersion.V4);
        assertThat(row().phase()).isEqualTo(MigrationPhase.ADD_LEARNER);
        Member other = prior.getLast();

        world.apply(withLearner(other, 2).report());
        assertThat(row().phase()).isEqualTo(MigrationPhase.CATCH_UP);
        assertThat(withLearner(other, 3).report()).isNull();
        assertThat(withLearner(other, 3, target).promotable()).isEmpty();

        MetadataEntry deposed = withLearner(other, 2, target).report();
        world.apply(withLearner(other, 3, target).report());
        assertThat(row().attempt()).isEqualTo(3);
        assertThat(outcome(deposed)).isInstanceOf(MetadataOutcome.Rejected.class);
        assertThat(withLearner(other, 3, target).promotable()).containsExactly(target);

        assertThat(withLearner(source, 4, target).promotable()).isEmpty();
        world.apply(withLearner(source, 4, target).report());
        assertThat(row().phase()).isEqualTo(MigrationPhase.LEADERSHIP_TRANSFER);
        assertThat(withLearner(source, 4, target).promotable()).containsExactly(target);

        MetadataEntry late = ReplicaMoves.abort(row(), "late");
        world.apply(swapped(5).report());
        assertThat(row()).isNull();
        assertThat(group().isGone(source.replica())).isTrue();
        assertThat(outcome(late)).isInstanceOf(MetadataOutcome.Rejected.class);
        assertThat(why())
                .endsWith(
                        "the member on " + source.node() + " was removed by entry 60 of the group",
                        "leadership was transferred to " + target.node() + " in term 5",
                        "the move to " + target.node() + " is complete");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void anAbortKeepsTheSourceEvenIfTheGroupHasSwappedItsVoters(int replicas) {
        begin(replicas, ClusterVersion.V4);
        world.apply(withLearner(source, 2, target).report());
        MetadataEntry cutover = swapped(3).report();

        world.apply(ReplicaMoves.abort(row(), "cancelled"));

        assertThat(outcome(cutover)).isInstanceOf(MetadataOutcome.Rejected.class);
        assertThat(group().members()).isEqualTo(prior);
        assertThat(group().isGone(source.replica())).isFalse();
        assertThat(why().getLast())
                .endsWith("aborted in LEADERSHIP_TRANSFER and undone: cancelled");
    }

    @Test
    void aMoveToASilentNodeIsAbortedWithItsCompensations() {
        begin(1, ClusterVersion.V4);
        world.apply(new TopologyChange.CancelDecommission(source.node()));
        List<Compensation> expected = Compensation.of(row());
        world.silent.add(target.node());

        assertThat(control())
                .anySatisfy(entry ->
                        assertThat(((MigrationChange.Abort) entry).compensations())
                                .isEqualTo(expected));
        assertThat(group().members()).isEqualTo(prior);
        assertThat(group().isGone(target.replica())).isTrue();
    }

    @Test
    void anAbortLeavesTheTargetALearnerOfGroupZero() {
        begin(3, ClusterVersion.V4);
        MetadataEntry abort =
                ReplicaMoves.abort(world.view().migrations().rowOf(GroupId.METADATA), "stays");
        Member replica = world.group(GroupId.METADATA).memberOn(N4);
        world.apply(new TopologyChange.CancelDecommission(source.node()));

        world.apply(abort);

        assertThat(world.group(GroupId.METADATA).listeners()).containsExactly(replica);
        assertThat(world.group(GroupId.METADATA).isSettled()).isTrue();
    }

    @Test
    void anotherPlacementEndsTheMove() {
        begin(3, ClusterVersion.V4);

        world.apply(new MetadataEntry.SetPlacement(G1, prior));

        assertThat(row()).isNull();
    }

    @Test
    void aClusterWithOlderNodesMovesWithoutCheckpoints() {
        begin(3, ClusterVersion.V3);

        assertThat(world.view().migrations()).isEqualTo(MigrationStateTable.EMPTY);
        assertThat(withLearner(source, 2, target).promotable()).containsExactly(target);
        assertThat(swapped(2).report()).isInstanceOf(RoutingChange.ReportConfiguration.class);
    }
}

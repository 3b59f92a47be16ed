package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.applied;
import static dev.quorate.internal.metadata.Samples.batch;
import static dev.quorate.internal.metadata.Samples.founded;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.group;
import static dev.quorate.internal.metadata.Samples.learner;
import static dev.quorate.internal.metadata.Samples.m;
import static dev.quorate.internal.metadata.Samples.n;
import static dev.quorate.internal.metadata.Samples.node;
import static dev.quorate.internal.metadata.Samples.outcome;
import static dev.quorate.internal.metadata.Samples.v;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Samples;
import dev.quorate.internal.metadata.codec.MetadataStateCodec;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.SetPlacement;
import dev.quorate.metadata.MetadataOutcome.Applied;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RoutingChange.LeadershipTransfer;
import dev.quorate.metadata.RoutingChange.ReassignVShard;
import dev.quorate.metadata.RoutingChange.RemoveMember;
import dev.quorate.metadata.RoutingChange.ReportConfiguration;
import dev.quorate.metadata.RoutingChange.ReportQuarantine;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Changes of the directory of groups. Three nodes, groups 0 to 2, replicas 1 to 9.
class RoutingRulesTest {
    private final MetadataState state = founded(3, 2, 3);

    @Test
    void reassignSetsGroupAndEpoch() {
        // given
        assertThat(state.view().routing().groupOf(v(0))).isEqualTo(g(1));

        // when
        MetadataView view = applied(state, new ReassignVShard(v(0), g(2), n(1), 0)).view();

        // then
        assertThat(view.routing().groupOf(v(0))).isEqualTo(g(2));
        assertThat(view.routing().epochOf(v(0))).isEqualTo(2);
        assertThat(view.routing().vshardsOf(g(2))).hasSize(513).startsWith(v(0), v(1), v(3));
    }

    @Test
    void theRoutingTableKnowsTheFirstOwners() {
        assertThat(state.view().routing().hasMoves()).isFalse();

        MetadataView view = applied(state, new ReassignVShard(v(0), g(2), n(1), 0)).view();
        // also after a restart
        MetadataView read = MetadataStateCodec.decode(MetadataStateCodec.encode(view));

        for (RoutingTable routing : List.of(view.routing(), read.routing())) {
            assertThat(routing.hasMoves()).isTrue();
            assertThat(routing.isFirstOwner(g(2), v(0))).isFalse();
            assertThat(routing.isFirstOwner(g(1), v(0))).isFalse();
            assertThat(routing.isFirstOwner(g(2), v(1))).isTrue();
        }
        assertThat(RoutingTable.EMPTY.isFirstOwner(g(1), v(0))).isTrue();
    }

    @Test
    void onlyANewerOwnershipIsAccepted() {
        // given vShard 0 owned since epoch 5
        MetadataState moved = applied(state.skip(9, 0), new ReassignVShard(v(0), g(2), n(1), 5));

        // when, then
        assertRejected(moved, new ReassignVShard(v(0), g(1), n(1), 4), Code.STALE);
        assertRejected(moved, new ReassignVShard(v(0), g(1), n(1), 5), Code.STALE);
        assertThat(outcome(moved, new ReassignVShard(v(0), g(2), n(1), 5)))
                .isEqualTo(new Applied());
        assertRejected(moved, new ReassignVShard(v(0), g(1), n(1), 1000), Code.INVALID);
        assertThat(outcome(moved, new ReassignVShard(v(0), g(1), n(1), 6)))
                .isEqualTo(new Applied());
    }

    @Test
    void theLastOfSeveralReassignmentsInABatchCounts() {
        MetadataView view =
                applied(
                                state,
                                batch(
                                        new ReassignVShard(v(0), g(2), n(1), 0),
                                        new ReassignVShard(v(0), g(1), n(1), 0)))
                        .view();
        assertThat(view.routing().groupOf(v(0))).isEqualTo(g(1));
    }

    @Test
    void aVShardAlwaysBelongsToADataGroup() {
        assertRejected(state, new ReassignVShard(v(0), g(3), n(1), 0), Code.UNKNOWN_GROUP);
        assertRejected(state, new ReassignVShard(v(0), g(0), n(1), 0), Code.INVALID);
    }

    @Test
    void removedGroupsCountOnlyInOldClusters() {
        List<NodeInfo> nodes = List.of(node(1).withWire(new VersionRange(1, 2)));
        MetadataState full =
                applied(
                        MetadataState.EMPTY,
                        Founding.batch(Samples.CLUSTER, nodes, 1024, 1),
                        new TopologyChange.Rejoin(
                                node(1).withIncarnation(1).withWire(new VersionRange(1, 3))));
        for (int group = 1025; group < RoutingTable.GROUPS_MAX; group++) {
            full = applied(full, placement(group));
        }
        assertRejected(full, placement(4096), Code.LIMIT_REACHED);
        MetadataState removed =
                applied(
                        full,
                        new GroupMerge.Begin(g(2000), g(1)),
                        new GroupMerge.Complete(g(2000)));
        assertRejected(removed, placement(4096), Code.LIMIT_REACHED);

        MetadataState upgraded = applied(removed, new MetadataEntry.ClusterVersionBump(2, 3));
        MetadataState more = applied(upgraded, placement(4096));
        assertThat(more.view().routing().groups()).hasSize(RoutingTable.GROUPS_MAX);
        assertRejected(more, placement(4097), Code.LIMIT_REACHED);
    }

    private static SetPlacement placement(int group) {
        return new SetPlacement(g(group), List.of(m(1, group + 1)));
    }

    @Test
    void onlyMembersCanBeReportedAsLeader() {
        MetadataState four = applied(state, new TopologyChange.Join(learner(4)));
        assertRejected(four, new LeadershipTransfer(g(1), n(4), 1), Code.NOT_A_MEMBER);
        assertRejected(four, new LeadershipTransfer(g(9), n(1), 1), Code.UNKNOWN_GROUP);
        assertThat(outcome(four, new LeadershipTransfer(g(1), n(3), 1))).isEqualTo(new Applied());
    }

    @Test
    void removeMemberChangesTheConfigurationButNotThePlacement() {
        // given
        List<Member> members = group(state.view(), 1).members();
        MetadataState reported =
                applied(state, report(7, members.subList(0, 2), members.subList(2, 3)));

        // when two members are removed, the learner first
        MetadataState after =
                applied(
                        reported,
                        new RemoveMember(g(1), members.get(2).node(), 8),
                        new RemoveMember(g(1), members.get(1).node(), 9));

        // then
        assertThat(group(after.view(), 1))
                .isEqualTo(
                        new GroupInfo(
                                g(1),
                                members,
                                members,
                                new GroupInfo.Configuration(
                                        9, members.subList(0, 1), List.of(), List.of()),
                                List.of(),
                                List.of(),
                                4));
        assertRejected(reported, new RemoveMember(g(1), members.get(1).node(), 7), Code.STALE);
        assertRejected(after, new RemoveMember(g(1), members.get(0).node(), 10), Code.INVALID);
        assertThat(outcome(after, new RemoveMember(g(1), members.get(2).node(), 1)))
                .isEqualTo(new Applied());
        assertRejected(after, new RemoveMember(g(9), n(1), 0), Code.UNKNOWN_GROUP);
    }

    @Test
    void onlyANewerConfigurationIsAccepted() {
        // given
        List<Member> members = group(state.view(), 1).members();
        ReportConfiguration report = report(7, members.subList(0, 2), List.of());
        MetadataState reported = applied(state, report);

        // when, then
        assertThat(applied(reported, report).view().routing()).isEqualTo(reported.view().routing());
        assertRejected(reported, report(7, members, List.of()), Code.STALE);
        assertRejected(reported, report(8, members, members), Code.INVALID);
        assertRejected(reported, report(8, List.of(m(1, 99)), List.of()), Code.INVALID);
        assertRejected(reported, report(8, List.of(m(9, 1)), List.of()), Code.UNKNOWN_NODE);
    }

    @Test
    void placementIssuesReplicaIdsOnceAndInOrder() {
        // given
        assertThat(state.view().nextReplicaId()).isEqualTo(10);

        // when
        MetadataState placed = applied(state, new SetPlacement(g(3), List.of(m(2, 10), m(1, 11))));

        // then
        assertThat(group(placed.view(), 3))
                .isEqualTo(GroupInfo.founded(g(3), List.of(m(2, 10), m(1, 11)), List.of(), 2));
        assertThat(placed.view().nextReplicaId()).isEqualTo(12);
        for (long replica : new long[] {1, 11, 13, Long.MAX_VALUE}) {
            assertRejected(
                    placed, new SetPlacement(g(4), List.of(m(3, replica))), Code.NOT_NEXT_ID);
        }
        assertRejected(placed, new SetPlacement(g(5), List.of(m(3, 12))), Code.NOT_NEXT_ID);
    }

    @Test
    void placementKeepsExistingReplicasAndDoesNotChangeVoters() {
        // given
        List<Member> members = group(state.view(), 1).members();

        // when the last replica has lost its data and is replaced on the same node
        MetadataState lost = applied(state, new ReportQuarantine(g(1), members.get(2)));
        List<Member> next =
                List.of(members.get(1), members.get(0), m(members.get(2).node().value(), 10));
        assertRejected(state, new SetPlacement(g(1), next), Code.INVALID);
        MetadataView view = applied(lost, new SetPlacement(g(1), next)).view();

        // then
        assertThat(group(view, 1).members()).isEqualTo(next);
        assertThat(group(view, 1).voters()).isEqualTo(members);
        // and a removed replica cannot be added again with its old id
        MetadataState gone =
                applied(lost, new SetPlacement(g(1), next), report(3, next, List.of()));
        assertRejected(gone, new SetPlacement(g(1), members), Code.REPLICA_GONE);
        assertThat(group(gone.view(), 1).tombstones())
                .containsExactly(new GroupInfo.Tombstone(members.get(2), 4));
        assertThat(group(gone.view(), 1).founders()).isEqualTo(members);
    }

    @Test
    void aJointConfigurationContainsBothSets() {
        // given
        List<Member> members = group(state.view(), 1).members();
        Member newcomer = m(members.get(2).node().value(), 10);
        List<Member> next = List.of(members.get(0), members.get(1), newcomer);
        MetadataState wanted =
                applied(
                        state,
                        new ReportQuarantine(g(1), members.get(2)),
                        new SetPlacement(g(1), next));
        assertThat(group(wanted.view(), 1).isSettled()).isFalse();

        // when the lost replica is exchanged for a new one on its node
        MetadataState joint =
                applied(wanted, new ReportConfiguration(g(1), 5, next, members, List.of()));

        // then
        assertThat(group(joint.view(), 1).configuration().isJoint()).isTrue();
        assertThat(group(joint.view(), 1).involves(members.get(2))).isTrue();
        assertThat(group(joint.view(), 1).tombstones()).isEmpty();
        MetadataState done =
                applied(joint, new ReportConfiguration(g(1), 6, next, List.of(), List.of()));
        assertThat(group(done.view(), 1).isSettled()).isTrue();
        assertThat(group(done.view(), 1).isGone(members.get(2).replica())).isTrue();
        assertThat(group(done.view(), 1).isGone(newcomer.replica())).isFalse();
        assertThat(MetadataState.decode(done.encode())).isEqualTo(done);
    }

    @Test
    void aLostReplicaStaysInQuarantineUntilItIsRemoved() {
        // given
        List<Member> members = group(state.view(), 1).members();
        Member lost = members.get(2);
        MetadataState marked = applied(state, new ReportQuarantine(g(1), lost));
        assertThat(group(marked.view(), 1).isQuarantined(lost.replica())).isTrue();
        assertThat(applied(marked, new ReportQuarantine(g(1), lost)).view().routing())
                .isEqualTo(marked.view().routing());

        // when it is replaced
        List<Member> next = List.of(members.get(0), members.get(1), m(lost.node().value(), 10));
        MetadataState replaced =
                applied(marked, new SetPlacement(g(1), next), report(4, next, List.of()));

        // then
        assertThat(group(replaced.view(), 1).quarantined()).isEmpty();
        assertRejected(replaced, new ReportQuarantine(g(1), lost), Code.NOT_A_MEMBER);
        assertRejected(replaced, new ReportQuarantine(g(9), lost), Code.UNKNOWN_GROUP);
    }

    @Test
    void theNumberOfTombstonesIsLimited() {
        MetadataState moved = state;
        for (int i = 0; i < GroupInfo.TOMBSTONES_MAX + 5; i++) {
            List<Member> next = List.of(m(1, 4), m(2, moved.view().nextReplicaId()));
            Member lost = group(moved.view(), 1).memberOn(n(2));
            moved = applied(moved, new ReportQuarantine(g(1), lost));
            moved = applied(moved, new SetPlacement(g(1), next), report(i + 1, next, List.of()));
        }
        assertThat(group(moved.view(), 1).tombstones()).hasSize(GroupInfo.TOMBSTONES_MAX);
    }

    @Test
    void onlyLearnersAndActiveNodesGetReplicas() {
        // given
        MetadataState more =
                applied(
                        state,
                        new TopologyChange.Join(node(4)),
                        new TopologyChange.StartDecommission(n(3)));

        // when, then
        assertRejected(more, new SetPlacement(g(3), List.of(m(4, 10))), Code.ILLEGAL_EDGE);
        assertRejected(more, new SetPlacement(g(3), List.of(m(3, 10))), Code.ILLEGAL_EDGE);
        assertRejected(more, new SetPlacement(g(3), List.of(m(8, 10))), Code.UNKNOWN_NODE);
        applied(
                more,
                new TopologyChange.StartLearning(n(4)),
                new SetPlacement(g(3), List.of(m(4, 10))));
    }

    @Test
    void aNewNodeCanOnlyBeALearnerOfGroupZero() {
        // given
        MetadataState more = applied(state, new TopologyChange.Join(node(4)));
        List<Member> members = group(state.view(), 0).members();

        // when, then
        assertRejected(
                more,
                new SetPlacement(g(1), group(state.view(), 1).members(), List.of(m(4, 10))),
                Code.INVALID);
        MetadataState listening = applied(more, new SetPlacement(g(0), members, List.of(m(4, 10))));
        assertThat(group(listening.view(), 0).listeners()).containsExactly(m(4, 10));
        assertThat(group(listening.view(), 0).isSettled()).isFalse();
        assertThat(listening.view().nextReplicaId()).isEqualTo(11);

        // and it gets no vote before it is a learner
        List<Member> promoted = List.of(members.get(0), members.get(1), m(4, 10));
        SetPlacement vote = new SetPlacement(g(0), promoted, List.of(members.get(2)));
        assertRejected(listening, vote, Code.ILLEGAL_EDGE);
        MetadataView view = applied(listening, new TopologyChange.StartLearning(n(4)), vote).view();
        assertThat(group(view, 0).members()).isEqualTo(promoted);
        // the former voter keeps its replica as a learner
        assertThat(group(view, 0).listeners()).containsExactly(members.get(2));
        assertThat(group(view, 0).tombstones()).isEmpty();
    }

    @Test
    void aReplicaOnADrainingNodeMayStayInThePlacement() {
        List<Member> members = group(state.view(), 1).members();
        MetadataState draining = applied(state, new TopologyChange.StartDecommission(n(3)));
        assertThat(outcome(draining, new SetPlacement(g(1), members))).isEqualTo(new Applied());
    }

    @Test
    void someSettingsCannotBeChanged() {
        assertRejected(
                state,
                new MetadataEntry.SetClusterSetting(ClusterSettings.CLUSTER_ID, "0".repeat(32)),
                Code.ALREADY_FOUNDED);
        assertRejected(
                state,
                new MetadataEntry.SetClusterSetting(ClusterSettings.GROUPS, "3"),
                Code.INVALID);
        assertRejected(
                state,
                new MetadataEntry.SetClusterSetting(ClusterSettings.REPLICATION_FACTOR, "many"),
                Code.INVALID);
        assertRejected(
                MetadataState.EMPTY,
                new MetadataEntry.SetClusterSetting(ClusterSettings.CLUSTER_ID, "mine"),
                Code.INVALID);
        MetadataView view =
                applied(
                                state,
                                new MetadataEntry.SetClusterSetting(
                                        ClusterSettings.REPLICATION_FACTOR, "5"),
                                new MetadataEntry.SetClusterSetting("color", "blue"))
                        .view();
        assertThat(view.settings())
                .containsEntry(ClusterSettings.REPLICATION_FACTOR, "5")
                .containsEntry("color", "blue");
    }

    private static ReportConfiguration report(
            long configIndex, List<Member> voters, List<Member> learners) {
        return new ReportConfiguration(g(1), configIndex, voters, List.of(), learners);
    }

    private static void assertRejected(MetadataState state, MetadataEntry entry, Code code) {
        assertThat(outcome(state, entry))
                .isInstanceOfSatisfying(
                        Rejected.class, rejected -> assertThat(rejected.code()).isEqualTo(code));
    }
}

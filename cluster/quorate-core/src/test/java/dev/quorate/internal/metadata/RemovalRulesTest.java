package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.applied;
import static dev.quorate.internal.metadata.Samples.batch;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.founded;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.group;
import static dev.quorate.internal.metadata.Samples.m;
import static dev.quorate.internal.metadata.Samples.n;
import static dev.quorate.internal.metadata.Samples.node;
import static dev.quorate.internal.metadata.Samples.outcome;
import static dev.quorate.internal.metadata.Samples.pin;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.KeyOwner;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataEntry.DenyNode.Care;
import dev.quorate.metadata.MetadataEntry.PinNodeIdentity;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.TopologyChange.StartDecommission;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Whether a node may be removed is checked when the entry is applied. Three nodes have a replica
/// of every group, and two are learners of group 0.
class RemovalRulesTest {
    private final MetadataState state = cluster();

    private static MetadataState cluster() {
        MetadataState founded = founded(3, 1, 3);
        for (int id = 1; id <= 3; id++) {
            founded = applied(founded, new PinNodeIdentity(n(id), pin(id)));
        }
        return applied(
                founded,
                new TopologyChange.Join(node(4).withPin(pin(4))),
                new TopologyChange.Join(node(5).withPin(pin(5))),
                new TopologyChange.StartLearning(n(4)));
    }

    @Test
    void aRemovableNodeIsDeniedWithAllItsKeys() {
        MetadataState swapping =
                applied(state, new NodeKeyChange.Stage(n(3), pin(3), pin(33)), removal(3));
        assertThat(swapping.view().isRevoked(n(3))).isTrue();
        assertThat(swapping.view().ownerOf(pin(33))).isEqualTo(new KeyOwner.Revoked("burnt"));
        assertThat(swapping.view().topology().stateOf(n(3))).isEqualTo(NodeState.DRAINING);
    }

    @Test
    void theSecondOfTwoConflictingRemovalsIsRejected() {
        // given two operators with the same view
        assertThat(codeAt(state, 1, removal(2))).isNull();
        assertThat(codeAt(state, 1, removal(3))).isNull();

        // when both removals are in the log
        MetadataState first = applied(state, removal(2));

        // then
        assertThat(codeAt(first, 1, removal(3))).isEqualTo(Code.MAJORITY_LOST);
        assertThat(outcome(first, removal(3)))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected ->
                                assertThat(rejected.sentence())
                                        .contains("g0 has no majority of its voters without n3")
                                        .contains("and so for 1 more"));
        assertThat(first.view().topology().stateOf(n(3))).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void silentNodesDoNotCountForAMajority() {
        assertThat(codeAt(state, 1, new DenyNode(n(2), "", List.of(n(3)), Care.SAFE)))
                .isEqualTo(Code.MAJORITY_LOST);
        assertThat(codeAt(state, 1, new DenyNode(n(2), "", List.of(n(4), n(5)), Care.SAFE)))
                .isNull();
    }

    @Test
    void aNodeWithoutAVoteCanAlwaysBeRemoved() {
        MetadataState first = applied(state, removal(2));
        assertThat(codeAt(first, 1, new DenyNode(n(4), "", List.of(n(3)), Care.SAFE))).isNull();
    }

    @Test
    void aMovingGroupNeedsAMajorityOfItsOldAndNewMembers() {
        // given group 1, which moves from node 3 to node 4, while node 2 is denied
        List<Member> before = group(state.view(), 1).members();
        Member fourth = m(4, state.view().nextReplicaId());
        List<Member> after = List.of(before.get(0), before.get(1), fourth);
        MetadataState moving = applied(state, new MetadataEntry.SetPlacement(g(1), after));

        // then neither node 3 nor node 4 can be removed in addition
        MetadataState denied = applied(moving, new DenyNode(n(2), "", List.of(), Care.FORCED));
        assertThat(strandedGroups(denied, 4)).containsExactly(g(1));
        assertThat(strandedGroups(denied, 3)).contains(g(1));

        // and during the joint configuration each of the two sets needs a majority
        MetadataState joint =
                applied(
                        moving,
                        new RoutingChange.ReportConfiguration(g(1), 9, after, before, List.of()),
                        new DenyNode(n(2), "", List.of(), Care.FORCED));
        assertThat(strandedGroups(joint, 3)).contains(g(1));
        assertThat(strandedGroups(joint, 4)).containsExactly(g(1));

        // and after the move, node 3 can be removed
        MetadataState arrived =
                applied(
                        moving,
                        new RoutingChange.ReportConfiguration(
                                g(1), 10, after, List.of(), List.of()));
        assertThat(strandedGroups(applied(arrived, removal(2)), 3)).doesNotContain(g(1));
    }

    @Test
    void aReplicaThatLostItsDataDoesNotCountForAMajority() {
        Member lost = group(state.view(), 1).members().get(1);
        MetadataState quarantined = applied(state, new RoutingChange.ReportQuarantine(g(1), lost));
        long other = lost.node().equals(n(3)) ? 2 : 3;
        assertThat(codeAt(quarantined, 1, removal(other))).isEqualTo(Code.MAJORITY_LOST);
        assertThat(codeAt(quarantined, 1, removal(lost.node().value()))).isNull();
    }

    @Test
    void anOperatorMayForceARemoval() {
        MetadataState first = applied(state, removal(2));
        MetadataState forced = applied(first, new DenyNode(n(3), "", List.of(), Care.FORCED));
        assertThat(forced.view().isRevoked(n(3))).isTrue();
    }

    @Test
    void aRepeatedRemovalChangesNothing() {
        MetadataState first = applied(state, removal(2));
        assertThat(codeAt(first, 1, removal(2))).isNull();
        assertThat(codeAt(state, 1, removal(9))).isEqualTo(Code.UNKNOWN_NODE);
        MetadataState gone = applied(state, new TopologyChange.Leave(n(5)));
        assertThat(codeAt(gone, 1, new DenyNode(n(5), "", List.of(), Care.SAFE))).isNull();
    }

    private static List<GroupId> strandedGroups(MetadataState state, long node) {
        return Majorities.strandedWithout(state.view(), n(node), List.of()).stream()
                .map(stranded -> stranded.group().id())
                .toList();
    }

    private static MetadataEntry removal(long node) {
        return batch(
                new DenyNode(n(node), "burnt", List.of(), Care.SAFE),
                new StartDecommission(n(node)));
    }
}

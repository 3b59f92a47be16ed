package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N1;
import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.N4;
import static dev.quorate.internal.raft.RaftDriver.THREE;
import static dev.quorate.internal.raft.RaftDriver.append;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.ConfigurationChanged;
import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.RaftInput.ChangeMembers;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Membership changes (thesis chapter 4).
class RaftMembershipTest {
    private static final Configuration WITH_LEARNER =
            new Configuration(THREE.voters(), List.of(), List.of(N4));

    /// A leader of three with a committed configuration in which N4 is a learner.
    private static RaftDriver withLearner() {
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new ChangeMembers(9, THREE.voters(), List.of(N4))).persistAll();
        leader.receive(N2, new AppendAccepted(1, 2, 0));
        return leader;
    }

    /// A leader with N4 caught up for long enough to become a voter.
    private static RaftDriver withPromotable() {
        RaftDriver leader = withLearner();
        for (int i = 0; i < Progress.CAUGHT_UP_BEATS + 1; i++) {
            leader.receive(N4, new AppendAccepted(1, 2, 0));
            leader.receive(N2, new HeartbeatReply(1, 0));
            leader.timeout();
        }
        return leader;
    }

    @Test
    void aConfigurationIsInForceWhenItIsAppended() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();

        // when
        leader.step(new ChangeMembers(9, THREE.voters(), List.of(N4)));

        // then it is in force although no other replica has it yet
        assertThat(leader.raft.configuration()).isEqualTo(WITH_LEARNER);
        assertThat(leader.effects).contains(new ConfigurationChanged(2, WITH_LEARNER, false));
        assertThat(leader.sentTo(N4)).isNotEmpty();
    }

    @Test
    void aLearnerHasNoVote() {
        // given
        RaftDriver leader = withLearner();

        // when only the learner acknowledges an entry
        leader.propose("a").persistAll();
        leader.receive(N4, new AppendAccepted(1, 3, 0));

        // then
        assertThat(leader.raft.commitIndex()).isEqualTo(2);
        leader.receive(N3, new AppendAccepted(1, 3, 0));
        assertThat(leader.raft.commitIndex()).isEqualTo(3);
    }

    @Test
    void aLearnerThatLagsIsNotPromoted() {
        // given
        RaftDriver leader = withLearner();
        List<Member> four = List.of(N1, N2, N3, N4);

        // when
        leader.step(new ChangeMembers(10, four, List.of()));

        // then
        assertThat(leader.effects).contains(new Rejected(10, Reason.NOT_CAUGHT_UP, N1));
    }

    @Test
    void aJointConfigurationCommitsWithBothMajorities() {
        // given
        RaftDriver leader = withPromotable();

        // when N4 replaces N3
        leader.step(new ChangeMembers(10, List.of(N1, N2, N4), List.of())).persistAll();
        Configuration joint = leader.raft.configuration();
        assertThat(joint.voters()).containsExactly(N1, N2, N4);
        assertThat(joint.outgoing()).containsExactly(N1, N2, N3);

        // then N4 and the leader are a majority of the new set only
        leader.receive(N4, new AppendAccepted(1, 3, 0));
        assertThat(leader.raft.commitIndex()).isEqualTo(2);

        // and with N2 a majority of both sets, so the change is completed
        leader.receive(N2, new AppendAccepted(1, 3, 0));
        assertThat(leader.raft.commitIndex()).isEqualTo(3);
        assertThat(leader.raft.configuration()).isEqualTo(Configuration.of(List.of(N1, N2, N4)));
    }

    @Test
    void aRemovedReplicaGetsTheEntryThatRemovesIt() {
        // given a committed removal of N3
        RaftDriver leader = withPromotable();
        leader.step(new ChangeMembers(10, List.of(N1, N2, N4), List.of())).persistAll();
        leader.receive(N2, new AppendAccepted(1, 3, 0)).receive(N4, new AppendAccepted(1, 3, 0));
        leader.persistAll();

        // when N3 has not acknowledged its own removal yet
        leader.receive(N3, new AppendAccepted(1, 3, 0));

        // then it gets the entry that removes it
        assertThat(leader.sentTo(N3)).isNotEmpty();

        // and nothing more once it is committed and N3 knows it
        leader.receive(N2, new AppendAccepted(1, 4, 0));
        leader.receive(N3, new AppendAccepted(1, 4, 0));
        leader.timeout();
        leader.receive(N3, new HeartbeatReply(1, 99));
        leader.receive(N2, new HeartbeatReply(1, 99));
        leader.timeout();
        assertThat(leader.sentTo(N3)).isEmpty();
    }

    @Test
    void aRemovedReplicaThatRequestsVotesIsInformed() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();

        // when
        leader.receive(N4, new PreVoteRequest(2, new LogPosition(1, 1)));

        // then
        assertThat(leader.sentTo(N4)).containsExactly(new RaftMessage.Removed(1, 0));
    }

    @Test
    void aReplicaInformedOfItsRemovalStopsCampaigning() {
        // given
        RaftDriver replica = RaftDriver.fresh();

        // when
        replica.receive(N2, new RaftMessage.Removed(7, 12));

        // then
        assertThat(replica.effects).contains(new RaftEffect.RemovedFromGroup(12));
        replica.persistAll().timeout();
        assertThat(replica.effects).noneMatch(RaftEffect.Send.class::isInstance);
    }

    @Test
    void aReplicaInformedOfItsRemovalStillVotes() {
        // given a removed replica, which the requesting members may have added again
        RaftDriver replica = RaftDriver.fresh();
        replica.receive(N2, new RaftMessage.Removed(7, 12));
        replica.nowMillis += 10_000;

        // when
        replica.receive(N2, new PreVoteRequest(8, new LogPosition(7, 20)));
        assertThat(replica.sentTo(N2)).containsExactly(new PreVoteReply(8, true));
        replica.receive(N2, new RaftMessage.VoteRequest(8, new LogPosition(7, 20), false));
        replica.persistAll();

        // then
        assertThat(replica.sentTo(N2)).containsExactly(new VoteReply(8, true));
    }

    @Test
    void aReaddedLearnerMustCatchUpAgain() {
        // given N4, which had caught up and was removed without being informed
        RaftDriver leader = withPromotable();
        assertThat(leader.raft.promotable()).containsExactly(N4);
        leader.step(new ChangeMembers(10, THREE.voters(), List.of())).persistAll();
        leader.receive(N2, new AppendAccepted(1, 3, 0));

        // when it becomes a learner again
        leader.step(new ChangeMembers(11, THREE.voters(), List.of(N4))).persistAll();
        leader.receive(N2, new AppendAccepted(1, 4, 0));

        // then
        assertThat(leader.raft.configuration()).isEqualTo(WITH_LEARNER);
        assertThat(leader.raft.promotable()).isEmpty();
        assertThat(leader.raft.answering(leader.now())).doesNotContain(N4);
    }

    @Test
    void anOlderConfigurationThanItsOwnDoesNotRemoveAReplica() {
        // given a replica with a configuration at index 1 that contains it
        RaftDriver replica = RaftDriver.fresh();
        Entry configuration = new Entry(1, 1, 1, Entry.Kind.CONFIGURATION, WITH_LEARNER.encode());
        replica.receive(N2, append(1, LogPosition.ZERO, 0, configuration)).persistAll();

        // when
        replica.receive(N3, new RaftMessage.Removed(1, 1));

        // then
        assertThat(replica.effects).noneMatch(RaftEffect.RemovedFromGroup.class::isInstance);
    }

    @Test
    void aReplicaThatIsNotAVoterDoesNotCampaign() {
        // given a new replica that is in no configuration yet
        RaftDriver newcomer = RaftDriver.within(Configuration.of(List.of(N2, N3, N4)));

        // when
        newcomer.timeout();

        // then
        assertThat(newcomer.effects).noneMatch(RaftEffect.Send.class::isInstance);
        assertThat(newcomer.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);
    }

    @Test
    void aReplicaThatAChangeRemovesCampaignsUntilTheChangeIsCommitted() {
        // given the only replica with the last entry of a change, which removes it
        RaftDriver leaving = RaftDriver.fresh();
        Entry end =
                new Entry(
                        1,
                        1,
                        1,
                        Entry.Kind.CONFIGURATION,
                        Configuration.of(List.of(N2, N4)).encode());
        leaving.receive(N2, append(1, LogPosition.ZERO, 0, end)).persistAll();

        // when its leader is silent
        leaving.timeout();

        // then it asks the remaining members for votes, without a vote of its own (thesis §4.2.2)
        assertThat(leaving.sentTo(N4)).anyMatch(PreVoteRequest.class::isInstance);
        leaving.receive(N2, new PreVoteReply(2, true));
        assertThat(leaving.raft.role()).isEqualTo(RaftEffect.RoleName.PRE_CANDIDATE);
        leaving.receive(N4, new PreVoteReply(2, true));
        assertThat(leaving.raft.role()).isEqualTo(RaftEffect.RoleName.CANDIDATE);
    }

    @Test
    void aTruncatedConfigurationIsNoLongerInForce() {
        // given a follower with an uncommitted configuration
        RaftDriver follower = RaftDriver.fresh();
        Entry configuration = new Entry(1, 1, 1, Entry.Kind.CONFIGURATION, WITH_LEARNER.encode());
        follower.receive(N2, append(1, LogPosition.ZERO, 0, configuration)).persistAll();
        assertThat(follower.raft.configuration()).isEqualTo(WITH_LEARNER);

        // when a later leader replaces it
        follower.receive(N3, append(2, LogPosition.ZERO, 0, RaftDriver.entry(2, 1, "a")));

        // then
        assertThat(follower.raft.configuration()).isEqualTo(THREE);
    }

    @Test
    void thereIsOneChangeAtATimeAndNoneBeforeTheFirstCommitOfTheTerm() {
        // given a leader whose first entry is not committed
        RaftDriver leader = RaftDriver.fresh();
        leader.timeout().receive(N2, new PreVoteReply(1, true)).persistAll();
        leader.receive(N2, new VoteReply(1, true)).persistAll();

        // when
        leader.step(new ChangeMembers(9, THREE.voters(), List.of(N4)));

        // then
        assertThat(leader.effects).contains(new Rejected(9, Reason.CHANGE_UNDER_WAY, N1));

        // and a second change waits for the first
        leader.receive(N2, new AppendAccepted(1, 1, 0));
        leader.step(new ChangeMembers(10, THREE.voters(), List.of(N4))).persistAll();
        leader.step(new ChangeMembers(11, THREE.voters(), List.of()));
        assertThat(leader.effects).contains(new Rejected(11, Reason.CHANGE_UNDER_WAY, N1));
    }

    @Test
    void aLeaderTransfersLeadershipBeforeItsRemoval() {
        // given
        RaftDriver leader = withPromotable();

        // when it is to be removed, and the joint configuration is committed
        leader.step(new ChangeMembers(10, List.of(N2, N3, N4), List.of())).persistAll();
        leader.receive(N2, new AppendAccepted(1, 3, 0)).receive(N4, new AppendAccepted(1, 3, 0));

        // then it asks a remaining member to take over, and does not complete the change itself
        assertThat(leader.raft.configuration().isJoint()).isTrue();
        boolean asked =
                List.of(N2, N3, N4).stream()
                        .anyMatch(peer ->
                                leader.sentTo(peer).contains(new RaftMessage.TimeoutNow(1)));
        assertThat(asked).isTrue();
    }

    @Test
    void onlyFollowersWithARecentAnswerCountAsAnswering() {
        // given a leader without any answer yet
        RaftDriver leader = RaftDriver.fresh().elect();
        assertThat(leader.raft.answering(leader.now())).containsExactly(N1);

        // when one follower answers
        leader.timeout();
        leader.receive(N2, new HeartbeatReply(1, 1));

        // then it counts as answering for two election timeouts
        assertThat(leader.raft.answering(leader.now())).containsExactly(N1, N2);
        leader.nowMillis += 10_000;
        assertThat(leader.raft.answering(leader.now())).containsExactly(N1);
    }

    @Test
    void aJointConfigurationElectsWithBothMajorities() {
        // given a replica with a joint configuration in which N4 replaces N3
        Configuration joint =
                new Configuration(List.of(N1, N2, N4), List.of(N1, N2, N3), List.of());
        RaftDriver replica =
                new RaftDriver(
                        new Restored(
                                RaftDriver.hard(1, null),
                                LogPosition.ZERO,
                                List.of(new Restored.TermStart(1, 1)),
                                1,
                                1,
                                List.of(new Restored.Configured(1, joint)),
                                null));
        replica.timeout();

        // when it has a majority of the new voters, then also of the old ones
        replica.receive(N4, new RaftMessage.PreVoteReply(2, true));
        assertThat(replica.raft.role()).isEqualTo(RaftEffect.RoleName.PRE_CANDIDATE);
        replica.receive(N3, new RaftMessage.PreVoteReply(2, true)).persistAll();

        // and the same with real votes (thesis §4.3)
        replica.receive(N4, new RaftMessage.VoteReply(2, true));
        assertThat(replica.raft.role()).isEqualTo(RaftEffect.RoleName.CANDIDATE);
        replica.receive(N3, new RaftMessage.VoteReply(2, true));
        assertThat(replica.raft.isLeader()).isTrue();
    }
}

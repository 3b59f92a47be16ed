package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N1;
import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.RoleChanged;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.TimeoutNow;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Transfer of leadership to the preferred replica (thesis §3.10).
class RaftTransferTest {
    private final RaftDriver leader = RaftDriver.preferring(N2).elect();

    private void beats(int count) {
        for (int i = 0; i < count && leader.raft.takesProposals(); i++) {
            leader.timeout();
            leader.receive(N2, new HeartbeatReply(1, 0));
            leader.receive(N3, new HeartbeatReply(1, 0));
        }
    }

    @Test
    void aPreferredFollowerThatHasCaughtUpIsAskedToTakeOver() {
        // when the preferred follower has answered for long enough
        boolean asked = false;
        for (int i = 0; i < 40 && leader.raft.takesProposals(); i++) {
            leader.timeout();
            asked |= leader.sentTo(N2).contains(new TimeoutNow(1));
            leader.receive(N2, new HeartbeatReply(1, 0));
            leader.receive(N3, new HeartbeatReply(1, 0));
        }

        // then it is asked to take over, and proposals wait
        assertThat(asked).isTrue();
        assertThat(leader.raft.takesProposals()).isFalse();
        assertThat(leader.raft.isLeader()).isTrue();
        leader.propose("a");
        assertThat(leader.effects)
                .contains(new RaftEffect.Rejected(1, RaftEffect.Reason.NOT_LEADER, N1));
    }

    @Test
    void leadershipIsTransferredOnlyToAFollowerWithTheWholeLog() {
        // given entries that the preferred follower has not acknowledged
        leader.propose("a").propose("b").persistAll();

        // when the transfer is due, because it answers all heartbeats
        boolean asked = false;
        for (int i = 0; i < 40 && leader.raft.takesProposals(); i++) {
            leader.timeout();
            asked |= leader.sentTo(N2).contains(new TimeoutNow(1));
            leader.receive(N2, new HeartbeatReply(1, 0));
            asked |= leader.sentTo(N2).contains(new TimeoutNow(1));
        }

        // then it is asked only once it has them
        assertThat(leader.raft.takesProposals()).isFalse();
        assertThat(asked).isFalse();
        leader.receive(N2, new AppendAccepted(1, 3, 0));
        assertThat(leader.sentTo(N2)).contains(new TimeoutNow(1));
    }

    @Test
    void aFailedTransferEnds() {
        // given
        beats(40);

        // when the follower is not elected in time
        boolean reported = false;
        for (int i = 0; i < 8; i++) {
            leader.timeout();
            reported |= leader.effects.contains(new RoleChanged(1, RoleName.LEADER, N1));
            leader.receive(N3, new HeartbeatReply(1, 0));
        }

        // then the leader continues, and reports it to waiting requests
        assertThat(leader.raft.takesProposals()).isTrue();
        assertThat(reported).isTrue();
    }

    @Test
    void aLeaderWaitsForTheCampaignOfASuccessorWithASlowerDisk() {
        // given a successor that has needed three heartbeats for the last entry
        leader.propose("a").persistAll();
        leader.step(new RaftInput.Transfer(N2.replica()));
        for (int i = 0; i < 3; i++) {
            leader.timeout();
            leader.receive(N2, new HeartbeatReply(1, 0));
        }
        leader.receive(N2, new AppendAccepted(1, 2, 0));
        assertThat(leader.sentTo(N2)).contains(new TimeoutNow(1));

        // when it writes its vote, and therefore no longer answers
        int beats = 0;
        for (; beats < 40 && !leader.raft.takesProposals(); beats++) {
            leader.timeout();
            leader.receive(N3, new HeartbeatReply(1, 0));
        }

        // then the leader waits for several such writes, but not for ever
        assertThat(beats).isBetween(12, 20);
    }

    @Test
    void aTransferTargetCampaignsAtOnceAndGetsVotesDespiteALeader() {
        // given a follower of N2
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 0, 0)).persistAll();

        // when it is asked to take over, and a voter still has contact with the leader
        follower.receive(N2, new TimeoutNow(1));
        assertThat(follower.sentTo(N3)).containsExactly(new PreVoteRequest(2, LogPosition.ZERO));
        follower.receive(N3, new PreVoteReply(1, false)).persistAll();

        // then
        assertThat(follower.sentTo(N3)).contains(new VoteRequest(2, LogPosition.ZERO, true));

        // and another follower votes although it has contact with the leader
        RaftDriver voter = RaftDriver.fresh();
        voter.receive(N2, beat(1, 0, 0, 0)).persistAll();
        voter.receive(N3, new VoteRequest(2, LogPosition.ZERO, true)).persistAll();
        assertThat(voter.sentTo(N3)).containsExactly(new VoteReply(2, true));
    }

    @Test
    void aTransferTargetWithoutAQuorumDoesNotDeposeTheLeader() {
        // given a follower of N2 that is asked to take over
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 1, 0)).persistAll();
        follower.receive(N2, new TimeoutNow(1));

        // when no other voter answers
        follower.nowMillis += 100;
        follower.receive(N2, beat(1, 0, 2, 0)).persistAll();

        // then it remains a follower
        assertThat(follower.raft.term()).isEqualTo(1);
        assertThat(follower.raft.leader()).isEqualTo(N2);

        // also when an answer arrives after the leader has ended the transfer
        follower.nowMillis += 400;
        follower.receive(N3, new PreVoteReply(1, false)).persistAll();
        assertThat(follower.raft.term()).isEqualTo(1);
    }

    @Test
    void aTransferTargetNeedsAMajorityOfFiveVoters() {
        // given
        Member fifth = RaftDriver.member(5);
        List<Member> voters = List.of(N1, N2, N3, RaftDriver.N4, fifth);
        RaftDriver leaf = RaftDriver.within(Configuration.of(voters));
        leaf.receive(N2, beat(1, 0, 1, 0)).persistAll();
        leaf.receive(N2, new TimeoutNow(1));

        // when only the leader answers, as for an outer node of a star
        leaf.receive(N2, new PreVoteReply(1, false)).receive(N2, new PreVoteReply(1, false));

        // then
        assertThat(leaf.raft.term()).isEqualTo(1);
        leaf.receive(fifth, new PreVoteReply(1, false));
        assertThat(leaf.raft.term()).isEqualTo(2);
    }

    @Test
    void aTransferTargetDoesNotCampaignAfterNewEntriesOfItsLeader() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 1, 0)).persistAll();
        follower.receive(N2, new TimeoutNow(1));

        // when the leader has appended another entry, which other voters may have already
        follower.receive(
                N2, RaftDriver.append(1, LogPosition.ZERO, 0, RaftDriver.entry(1, 1, "a")));
        follower.receive(N3, new PreVoteReply(1, false)).persistAll();

        // then
        assertThat(follower.raft.term()).isEqualTo(1);
    }

    @Test
    void failedTransfersBecomeRarerAcrossTerms() {
        // when the preferred follower is never elected, and the leader loses its term in between
        List<Long> asked = new ArrayList<>();
        long start = leader.nowMillis;
        while (leader.nowMillis < start + 60_000) {
            long term = leader.raft.term();
            leader.applyAll().timeout();
            if (leader.sentTo(N2).contains(new TimeoutNow(term))) {
                asked.add(leader.nowMillis - start);
                leader.receive(N3, new HeartbeatReply(term + 1, 0)).persistAll();
                leader.timeout();
                leader.receive(N3, new PreVoteReply(term + 2, true)).persistAll();
                leader.receive(N3, new VoteReply(term + 2, true)).persistAll();
                long last = leader.raft.lastPosition().index();
                leader.receive(N3, new AppendAccepted(term + 2, last, 0));
                leader.receive(N2, new AppendAccepted(term + 2, last, 0));
            } else {
                leader.receive(N2, new HeartbeatReply(term, 0));
                leader.receive(N3, new HeartbeatReply(term, 0));
            }
        }

        // then
        assertThat(asked).hasSizeBetween(3, 6);
    }

    @Test
    void anotherSuccessorIsAskedAfterAFailedTransfer() {
        // given a leader that must not lead and has no preferred successor
        RaftDriver retired = RaftDriver.fresh().elect();
        retired.receive(N3, new AppendAccepted(1, 1, 0));
        retired.step(new RaftInput.Retire());
        assertThat(retired.sentTo(N2)).contains(new TimeoutNow(1));

        // when the first one is not elected in time
        boolean asked = false;
        for (int i = 0; i < 10; i++) {
            retired.timeout();
            asked |= retired.sentTo(N3).contains(new TimeoutNow(1));
            retired.receive(N2, new HeartbeatReply(1, 0));
            retired.receive(N3, new HeartbeatReply(1, 0));
        }

        // then
        assertThat(asked).isTrue();
    }

    @Test
    void onlyTheLeaderOfTheTermCanTransfer() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(2, 0, 0, 0)).persistAll();

        // when
        follower.receive(N3, new TimeoutNow(2));
        follower.receive(N2, new TimeoutNow(1));

        // then
        assertThat(follower.raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(follower.raft.term()).isEqualTo(2);
    }

    // ---- disk space (rule R8) ------------------------------------------------------------------

    /// Answers heartbeats of a leader. Followers in `full` also report a lack of disk space.
    ///
    /// @return whether the leader starts a transfer
    private static boolean givesUp(RaftDriver leader, List<Member> full) {
        for (int i = 0; i < 40 && leader.raft.takesProposals(); i++) {
            leader.timeout();
            for (Member follower : List.of(N2, N3)) {
                leader.receive(follower, new HeartbeatReply(1, 0));
                if (full.contains(follower)) {
                    leader.receive(follower, new FollowerStatus(1, 0, true, true));
                }
            }
        }
        return !leader.raft.takesProposals();
    }

    @Test
    void aLeaderWithoutSpaceTransfersToAFollowerWithSpace() {
        // given
        RaftDriver full = RaftDriver.fresh().elect().step(new RaftInput.Room(true));

        // when N2, which has the longer log, has no space either
        assertThat(givesUp(full, List.of(N2))).isTrue();
        full.receive(N3, new AppendAccepted(1, 1, 0));

        // then
        assertThat(full.sentTo(N3)).contains(new TimeoutNow(1));
    }

    @Test
    void leadershipStaysIfNoReplicaHasSpace() {
        RaftDriver full = RaftDriver.fresh().elect().step(new RaftInput.Room(true));

        assertThat(givesUp(full, List.of(N2, N3))).isFalse();

        // until one of them has space again
        assertThat(givesUp(full, List.of(N2))).isTrue();
    }

    @Test
    void leadershipIsNotTransferredToAPreferredReplicaWithoutSpace() {
        assertThat(givesUp(leader, List.of(N2))).isFalse();

        assertThat(givesUp(leader, List.of())).isTrue();
    }
}

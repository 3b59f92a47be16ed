package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.ReadReady;
import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Linearizable reads (thesis §6.4).
class RaftReadTest {
    private static final RaftInput READ = new RaftInput.Read(42, false);

    @Test
    void aReadWaitsForAQuorumToConfirmTheLeader() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();

        // when
        leader.step(READ);

        // then
        assertThat(leader.sentTo(N2)).containsExactly(beat(1, 1, 1, 0));
        assertThat(leader.effects).doesNotContain(new ReadReady(42, 1, false));
        leader.receive(N3, new HeartbeatReply(1, 1));
        assertThat(leader.effects).contains(new ReadReady(42, 1, false));
    }

    @Test
    void anAnswerToAnEarlierRoundConfirmsNothing() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(READ);
        leader.receive(N3, new HeartbeatReply(1, 1));

        // when a second read has started and an old answer is repeated
        leader.step(new RaftInput.Read(43, false));
        leader.receive(N2, new HeartbeatReply(1, 1));

        // then
        assertThat(leader.effects).doesNotContain(new ReadReady(43, 1, false));
    }

    @Test
    void aReadWaitsForTheFirstCommitOfTheTerm() {
        // given a leader whose first entry is not acknowledged
        RaftDriver leader = RaftDriver.fresh();
        leader.timeout().receive(N2, new RaftMessage.PreVoteReply(1, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(1, true)).persistAll();

        // when
        leader.step(READ);
        leader.receive(N2, new HeartbeatReply(1, 0));

        // then
        assertThat(leader.effects).noneMatch(ReadReady.class::isInstance);
        leader.receive(N2, new AppendAccepted(1, 1, 0));
        leader.receive(N2, new HeartbeatReply(1, 1));
        assertThat(leader.effects).contains(new ReadReady(42, 1, false));
    }

    @Test
    void aDeposedLeaderRejectsItsReads() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(READ);

        // when
        leader.receive(N3, new HeartbeatReply(2, 0));

        // then
        assertThat(leader.effects).contains(new Rejected(42, Reason.NOT_LEADER, null));
    }

    @Test
    void aFollowerAsksItsLeaderForTheReadIndex() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 0, 0)).persistAll();

        // when
        follower.step(READ);

        // then only the leader's answer to this request counts
        assertThat(follower.sentTo(N2)).containsExactly(new ReadIndexRequest(1, 42, false));
        follower.receive(N2, new ReadIndexReply(1, 41, 5));
        follower.receive(N3, new ReadIndexReply(1, 42, 5));
        assertThat(follower.effects).isEmpty();
        follower.receive(N2, new ReadIndexReply(1, 42, 5));
        assertThat(follower.effects).containsExactly(new ReadReady(42, 5, false));
        follower.receive(N2, new ReadIndexReply(1, 42, 5));
        assertThat(follower.effects).isEmpty();
    }

    @Test
    void aFollowerThatTakesOverRejectsItsReads() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 0, 0)).persistAll();
        follower.step(READ);

        follower.receive(N2, new RaftMessage.TimeoutNow(1));
        follower.receive(N2, new RaftMessage.PreVoteReply(2, true));

        assertThat(follower.effects).contains(new Rejected(42, Reason.NOT_LEADER, null));
    }

    @Test
    void aFollowerWhoseLeaderChangesRejectsItsReads() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 0, 0)).persistAll();
        follower.step(READ);

        // when
        follower.receive(N3, beat(2, 0, 0, 0));

        // then
        assertThat(follower.effects).contains(new Rejected(42, Reason.NOT_LEADER, null));
    }

    @Test
    void aReplicaWithoutALeaderRejectsReads() {
        // given
        RaftDriver lonely = RaftDriver.fresh();

        // when
        lonely.step(READ);

        // then
        assertThat(lonely.effects).containsExactly(new Rejected(42, Reason.NOT_LEADER, null));
    }

    @Test
    void aFollowerThatIsAQuorumWithTheLeaderGetsItsReplyAtOnce() {
        RaftDriver leader = RaftDriver.fresh().elect();

        leader.receive(N3, new ReadIndexRequest(1, 77, false));

        assertThat(leader.effects)
                .containsExactly(new RaftEffect.Send(N3, new ReadIndexReply(1, 77, 1)));
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @Test
    void theReadOfALearnerWaitsForAQuorum() {
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(
                new RaftInput.ChangeMembers(5, RaftDriver.THREE.voters(), List.of(RaftDriver.N4)));

        leader.receive(RaftDriver.N4, new ReadIndexRequest(1, 77, false));

        assertThat(leader.sentTo(RaftDriver.N4)).noneMatch(ReadIndexReply.class::isInstance);
        long round = ((RaftMessage.Heartbeat) leader.sentTo(N2).getFirst()).round();
        leader.receive(N2, new HeartbeatReply(1, round));
        assertThat(leader.sentTo(RaftDriver.N4)).contains(new ReadIndexReply(1, 77, 1));
    }

    @Test
    void aReadIndexCommitsNoEntryOfAnEarlierLeader() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(
                        N3,
                        RaftDriver.append(1, LogPosition.ZERO, 0, RaftDriver.entry(1, 1, "lost")))
                .persistAll();
        follower.receive(N2, beat(2, 0, 0, 0)).persistAll();
        follower.step(READ);

        follower.receive(N2, new ReadIndexReply(2, 42, 1));

        assertThat(follower.effects).contains(new ReadReady(42, 1, false));
        assertThat(follower.raft.commitIndex()).isZero();
    }

    @Test
    void aFollowersReadWaitsForTheLeadersFirstCommit() {
        RaftDriver leader = RaftDriver.fresh().timeout();
        leader.receive(N2, new RaftMessage.PreVoteReply(1, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(1, true)).persistAll();

        leader.receive(N3, new ReadIndexRequest(1, 77, false));

        assertThat(leader.raft.isLeader()).isTrue();
        assertThat(leader.sentTo(N3)).noneMatch(ReadIndexReply.class::isInstance);
    }

    @Test
    void aFollowerAppliesUpToTheReadIndexAsFarAsItHasVerifiedItsLog() {
        RaftDriver follower = RaftDriver.fresh();
        follower.mayDeferApply = true;
        follower.receive(N2, RaftDriver.append(1, LogPosition.ZERO, 0, RaftDriver.entry(1, 1, "a")))
                .persistAll();
        follower.step(READ);

        follower.receive(N2, new ReadIndexReply(1, 42, 2));

        assertThat(follower.applied()).containsExactly(1L);
        follower.applyAll();
        follower.receive(
                        N2,
                        RaftDriver.append(1, new LogPosition(1, 1), 0, RaftDriver.entry(1, 2, "b")))
                .persistAll();
        assertThat(follower.applied()).containsExactly(2L);
    }
}

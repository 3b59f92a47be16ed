package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.TimeoutNow;
import dev.quorate.types.Bytes;
import org.junit.jupiter.api.Test;

/// Replicas without progress (ADR 74). The scenario `hung-disk` has the usual cases.
class RaftStallTest {
    private static final RaftInput STALLED = new RaftInput.Disk(DiskState.STALLED);

    @Test
    void aStalledLeaderHandsOverOnlyToAFollowerThatHasWrittenMore() {
        RaftDriver leader = RaftDriver.fresh().elect().step(STALLED).timeout();
        long probe = leader.raft.lastPosition().index();
        leader.receive(N2, new HeartbeatReply(1, 1)).receive(N3, new HeartbeatReply(1, 1));

        assertThat(leader.timeout().raft.takesProposals()).isTrue();

        leader.receive(N2, new AppendAccepted(1, probe, 1)).timeout();
        assertThat(leader.sentTo(N2)).contains(new TimeoutNow(1));
    }

    @Test
    void aStalledLeaderStaysIfTheOthersAreNoMajorityWithoutIt() {
        RaftDriver leader = RaftDriver.fresh().elect().step(STALLED).timeout();
        leader.receive(N2, new AppendAccepted(1, leader.raft.lastPosition().index(), 1));
        leader.receive(N3, new FollowerStatus(1, 0, true, false));

        assertThat(leader.timeout().raft.takesProposals()).isTrue();
    }

    @Test
    void aLeaderWithAStalledStateMachineCountsItsOwnJournal() {
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Closed())
                .step(new RaftInput.ProposeTick(Bytes.EMPTY))
                .persistAll();
        long last = leader.raft.lastPosition().index();

        assertThat(handsOver(leader, () -> leader.receive(N2, new AppendAccepted(1, last, 1))))
                .isTrue();
    }

    @Test
    void aLeaderWithoutRoomHandsOverToASlowFollowerOnceThatHasAppliedTheLog() {
        RaftDriver leader = RaftDriver.fresh().elect().step(new RaftInput.Room(true));
        long last = leader.raft.lastPosition().index();
        Runnable slow =
                () ->
                        leader.receive(N2, new AppendAccepted(1, last, 1))
                                .receive(N2, new FollowerStatus(1, 0, true, false));
        assertThat(handsOver(leader, slow)).isFalse();

        leader.receive(N2, new RaftMessage.AppliedReply(1, last));

        assertThat(handsOver(leader, slow)).isTrue();
    }

    @Test
    void aHungLeaderCountsASlowFollowerThatWaitsForItsSnapshot() {
        RaftDriver leader = RaftDriver.fresh().elect().step(STALLED).timeout();

        assertThat(
                        handsOver(
                                leader,
                                () ->
                                        leader.receive(
                                                        N2,
                                                        new AppendAccepted(
                                                                1,
                                                                leader.raft.lastPosition().index(),
                                                                1))
                                                .receive(
                                                        N3,
                                                        new FollowerStatus(1, 1, false, false))))
                .isTrue();
    }

    /// Whether a hand-over begins within ten seconds, with these replies to each heartbeat.
    private static boolean handsOver(RaftDriver leader, Runnable replies) {
        for (int beat = 0; beat < 100 && leader.raft.takesProposals(); beat++) {
            replies.run();
            leader.timeout();
        }
        assertThat(leader.raft.isLeader()).isTrue();
        return !leader.raft.takesProposals();
    }

    @Test
    void aReadWhoseRequestForTheIndexWasLostIsRoutedAgain() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(1, 0, 0, 0)).persistAll();
        follower.step(new RaftInput.Read(42, false));
        Rejected again = new Rejected(42, Reason.NOT_LEADER, null);

        for (int round = 1; round <= 4; round++) {
            follower.nowMillis += 100;
            assertThat(follower.receive(N2, beat(1, 0, round, 0)).effects).doesNotContain(again);
        }
        follower.nowMillis += 100;

        assertThat(follower.receive(N2, beat(1, 0, 5, 0)).effects).contains(again);
    }

    @Test
    void aPauseOfTheProcessIsNoStall() {
        StallTimer timer = new StallTimer(200);
        timer.sample(0, true, 7);

        assertThat(timer.sample(100, true, 7)).isEqualTo(100);
        assertThat(timer.sample(60_000, true, 7)).isEqualTo(300);
        assertThat(timer.sample(60_100, true, 8)).isZero();
    }
}

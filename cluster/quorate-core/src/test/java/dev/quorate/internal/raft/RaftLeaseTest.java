package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.LEASE_NANOS;
import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.ReadReady;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Leases (thesis §6.4.1) with the restrictions of rule R11.
class RaftLeaseTest {
    private static final RaftInput READ = new RaftInput.Read(42, true);

    /// A leader that has applied its first entry, and whose latest heartbeat N2 has answered.
    private static RaftDriver withLease() {
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        leader.timeout();
        leader.receive(N2, new HeartbeatReply(1, 1));
        return leader;
    }

    @Test
    void aLeaseReadNeedsNoConfirmation() {
        // given
        RaftDriver leader = withLease();

        // when
        leader.step(READ);

        // then
        assertThat(leader.effects).containsExactly(new ReadReady(42, 1, true));
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isTrue();
    }

    @Test
    void aLeaseCountsFromTheTimeOfSending() {
        // given a heartbeat with a late answer
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        leader.timeout();
        long sentMillis = leader.nowMillis;
        leader.nowMillis = sentMillis + 300;
        leader.receive(N2, new HeartbeatReply(1, 1));

        // then the lease counts from the time of sending
        leader.nowMillis = sentMillis + LEASE_NANOS / 1_000_000 - 1;
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isTrue();
        leader.nowMillis = sentMillis + LEASE_NANOS / 1_000_000;
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 80", "3, 80", "20, 10", "5, 300"})
    void theLeaseReturnsHoweverManyRoundsAreInFlight(int readsPerMilli, int roundTripMillis) {
        // given reads without a lease, each of which starts a round
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        long startMillis = leader.nowMillis;
        int answeredMillis = 2_000;
        for (int millis = 1; millis <= answeredMillis + roundTripMillis; millis++) {
            leader.nowMillis = startMillis + millis;
            for (int i = 0; i < readsPerMilli; i++) {
                leader.step(READ);
            }
        }

        // when an answer arrives after a round trip
        leader.receive(N2, new HeartbeatReply(1, (long) answeredMillis * readsPerMilli));

        // then there is a lease, which ends no later than the promise
        assertThat(leader.step(READ).effects).containsExactly(new ReadReady(42, 1, true));
        leader.nowMillis = startMillis + answeredMillis + LEASE_NANOS / 1_000_000;
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @Test
    void anAcknowledgedAppendIsNoLease() {
        // given a follower that accepts an entry but confirms no heartbeat
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        leader.timeout();

        // when
        leader.receive(N2, new RaftMessage.AppendAccepted(1, 1, 1));

        // then
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @Test
    void thereIsNoLeaseBeforeTheFirstEntryOfTheTermIsApplied() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.timeout();
        leader.receive(N2, new HeartbeatReply(1, 1));

        // when
        leader.step(READ);

        // then it asks for a confirmation
        assertThat(leader.effects).noneMatch(ReadReady.class::isInstance);
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @Test
    void thereIsNoLeaseInATermAfterATransferRequest() {
        // given
        RaftDriver leader = withLease();

        // when
        leader.step(new RaftInput.Transfer(N2.replica()));
        assertThat(leader.sentTo(N2)).contains(new RaftMessage.TimeoutNow(1));

        // then there is no lease, even after the transfer has ended
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
        for (int i = 0; i < 12; i++) {
            leader.receive(N2, new HeartbeatReply(1, i));
            leader.timeout();
        }
        leader.receive(N2, new HeartbeatReply(1, 12));
        assertThat(leader.raft.takesProposals()).isTrue();
        assertThat(leader.raft.holdsLease(leader.now(), 1)).isFalse();
    }

    @Test
    void aSuspendedMachineHasLostItsLease() {
        // given
        RaftDriver leader = withLease();

        // when the wall clock advances by a minute but the monotonic clock does not
        dev.quorate.internal.types.Moment later =
                new dev.quorate.internal.types.Moment(
                        leader.now().nanos() + 1_000_000, leader.now().wallMicros() + 60_000_000);

        // then
        assertThat(leader.raft.holdsLease(later, 1)).isFalse();
    }

    @Test
    void aSuspensionIsDetectedAlthoughTheClockWasSetBack() {
        // given
        RaftDriver leader = withLease();

        // when the wall clock was also set back by a year during the suspension
        long yearMicros = 365L * 24 * 3_600_000_000L;
        dev.quorate.internal.types.Moment later =
                new dev.quorate.internal.types.Moment(
                        leader.now().nanos() + 1_000_000,
                        leader.now().wallMicros() + 60_000_000 - yearMicros);

        // then
        assertThat(leader.raft.holdsLease(later, 1)).isFalse();
    }

    @Test
    void aPromiseIsDurableBeforeItsConfirmation() {
        // given
        RaftDriver follower = RaftDriver.fresh();

        // when
        follower.receive(N2, beat(1, 0, 3, 0));

        // then
        assertThat(follower.persists().getFirst().hardState())
                .isEqualTo(new HardState(1, null, LEASE_NANOS));
        assertThat(follower.sentTo(N2)).isEmpty();
        follower.persistAll();
        assertThat(follower.sentTo(N2)).containsExactly(new HeartbeatReply(1, 3));
    }

    @Test
    void aRestartedVoterDoesNotVoteWhileItsPromiseMayBeValid() {
        // given a replica that had confirmed leases before its restart
        HardState promised = new HardState(1, null, LEASE_NANOS);
        RaftDriver voter =
                new RaftDriver(
                        new Restored(promised, LogPosition.ZERO, List.of(), 0, 0, List.of(), null));
        long bootMillis = voter.nowMillis;

        // when it gets vote requests at once
        voter.receive(N3, new VoteRequest(2, LogPosition.ZERO, false));
        assertThat(voter.effects).isEmpty();
        voter.receive(N3, new PreVoteRequest(2, LogPosition.ZERO));
        assertThat(voter.sentTo(N3)).containsExactly(new PreVoteReply(1, false));

        // then it does not campaign before that time either, and votes afterwards
        assertThat(voter.raft.nextDeadlineNanos() / 1_000_000)
                .isGreaterThanOrEqualTo(bootMillis + LEASE_NANOS / 1_000_000);
        voter.nowMillis = bootMillis + 2 * LEASE_NANOS / 1_000_000;
        voter.receive(N3, new VoteRequest(2, LogPosition.ZERO, false)).persistAll();
        assertThat(voter.sentTo(N3)).containsExactly(new VoteReply(2, true));
    }

    @Test
    void aLeaseLongerThanTheOwnElectionTimeoutIsRespected() {
        // given a leader with longer timeouts than its follower
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, new RaftMessage.Heartbeat(1, 0, 1, 0, 10 * LEASE_NANOS));
        follower.persistAll();

        // when the follower's own election timeout has passed
        follower.timeout();

        // then it neither votes nor campaigns
        assertThat(follower.effects).noneMatch(RaftEffect.Send.class::isInstance);
        follower.receive(N3, new VoteRequest(2, LogPosition.ZERO, false));
        assertThat(follower.effects).isEmpty();
    }

    @Test
    void aPromiseLastsLongerThanTheLeaseByTheClockDrift() {
        // given a follower that has promised 360 ms and has lost its leader
        RaftDriver follower = RaftDriver.fresh();
        follower.nowMillis += 1_000;
        follower.receive(N2, beat(1, 0, 1, 0)).persistAll();
        follower.receive(N3, new RaftMessage.VoteReply(2, false)).persistAll();

        // when it gets a vote request slightly after that time by its own clock
        follower.nowMillis += 399;
        follower.receive(N3, new RaftMessage.VoteRequest(3, LogPosition.ZERO, false)).persistAll();

        // then it waits longer, because the leader's clock may be slower (10/9, rule R11)
        assertThat(follower.raft.term()).isEqualTo(2);
        follower.nowMillis += 1;
        follower.receive(N3, new RaftMessage.VoteRequest(3, LogPosition.ZERO, false)).persistAll();
        assertThat(follower.raft.term()).isEqualTo(3);
    }

    @Test
    void aVoterThatLearnsTheCandidatesTermBeforeTheRequestStillKeepsItsPromise() {
        // given a follower that has just confirmed a lease for N2
        RaftDriver follower = RaftDriver.fresh();
        follower.nowMillis += 1_000;
        follower.receive(N2, beat(1, 0, 1, 0)).persistAll();

        // when another message of the candidate's term arrives before its vote request
        follower.receive(N3, new PreVoteReply(2, false)).persistAll();
        follower.receive(N3, new VoteRequest(2, LogPosition.ZERO, false)).persistAll();

        // then the follower does not vote until its promise has ended
        assertThat(follower.raft.votedFor()).isNull();
        follower.nowMillis += 400;
        follower.receive(N3, new VoteRequest(2, LogPosition.ZERO, false)).persistAll();
        assertThat(follower.sentTo(N3)).containsExactly(new VoteReply(2, true));
    }

    @Test
    void aLateRequestAfterAHandoverGetsNoVoteInATermThatHasALeader() {
        // given a follower of the leader of term 2 that did not vote in that term
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, beat(2, 0, 1, 0)).persistAll();

        // when a late vote request arrives from a candidate of a leadership transfer
        follower.receive(N3, new VoteRequest(2, LogPosition.ZERO, true));

        // then
        assertThat(follower.sentTo(N3)).containsExactly(new VoteReply(2, false));
        assertThat(follower.raft.votedFor()).isNull();
    }
}

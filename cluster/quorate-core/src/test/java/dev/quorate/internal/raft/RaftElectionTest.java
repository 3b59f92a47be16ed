package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.LogPosition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Leader election, one rule of §5.2, §5.4.1 and thesis §9.6 at a time.
class RaftElectionTest {
    private final RaftDriver driver = RaftDriver.fresh();

    @Test
    void aTimeoutStartsAPreVoteWithoutANewTerm() {
        // when
        driver.timeout();

        // then
        assertThat(driver.raft.term()).isZero();
        assertThat(driver.persists()).isEmpty();
        assertThat(driver.sentTo(N2)).containsExactly(new PreVoteRequest(1, LogPosition.ZERO));
        assertThat(driver.sentTo(N3)).containsExactly(new PreVoteRequest(1, LogPosition.ZERO));
    }

    @Test
    void votesAreRequestedOnlyAfterTheOwnVoteIsDurable() {
        // given
        driver.timeout();

        // when a majority would vote
        driver.receive(N2, new PreVoteReply(1, true));

        // then its own vote is written first
        assertThat(driver.persists().getFirst().hardState()).isEqualTo(hard(1, RaftDriver.N1));
        assertThat(driver.sentTo(N2)).isEmpty();
        driver.persistAll();
        assertThat(driver.sentTo(N2)).containsExactly(new VoteRequest(1, LogPosition.ZERO, false));
    }

    @Test
    void aMajorityOfVotesElects() {
        // given
        driver.timeout().receive(N2, new PreVoteReply(1, true)).persistAll();

        // when
        driver.receive(N3, new VoteReply(1, true));

        // then it leads, with an entry of its own term
        assertThat(driver.raft.isLeader()).isTrue();
        assertThat(driver.raft.lastPosition()).isEqualTo(new LogPosition(1, 1));
    }

    @Test
    void theOwnVoteDoesNotCountBeforeItIsDurable() {
        // given
        driver.timeout().receive(N2, new PreVoteReply(1, true));

        // when one vote arrives before its own is durable
        driver.receive(N2, new VoteReply(1, true));

        // then
        assertThat(driver.raft.role()).isEqualTo(RoleName.CANDIDATE);
        driver.persistAll();
        assertThat(driver.raft.isLeader()).isTrue();
    }

    @Test
    void repeatedVotesCountOnce() {
        // given
        RaftDriver five = driver.timeout();
        five.receive(N2, new PreVoteReply(1, false)).receive(N2, new PreVoteReply(1, false));

        // then
        assertThat(five.raft.role()).isNotEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void votesOfAnotherTermDoNotCount() {
        // given
        driver.timeout().receive(N2, new PreVoteReply(1, true)).persistAll();
        driver.timeout().receive(N2, new PreVoteReply(2, true)).persistAll();

        // when an answer to the first campaign arrives in the second
        driver.receive(N3, new VoteReply(1, true));

        // then
        assertThat(driver.raft.isLeader()).isFalse();
    }

    @Test
    void aLatePreVoteDoesNotCountInTheNextRound() {
        // given a replica without answers that starts another pre-vote
        driver.timeout();
        driver.timeout();

        // when an answer to the first pre-vote arrives
        driver.receive(N2, new PreVoteReply(1, true));

        // then it is ignored
        assertThat(driver.raft.role()).isEqualTo(RoleName.PRE_CANDIDATE);
        driver.receive(N2, new PreVoteReply(2, true)).persistAll();
        assertThat(driver.sentTo(N2)).containsExactly(new VoteRequest(2, LogPosition.ZERO, false));
    }

    @Test
    void theElectionTimeoutGrowsAfterFailedCampaigns() {
        // when no replica answers
        List<Long> waits = waits(40);

        // then its timeouts spread over 4 t instead of t = 400 ms, so that candidates disturb each
        // other less
        assertThat(waits).allMatch(millis -> millis >= 400 && millis <= 2_000);
        assertThat(waits).anyMatch(millis -> millis > 1_200);

        // and a heartbeat of a leader resets the timeout
        driver.receive(N2, beat(1, 0, 0, 0));
        assertThat(waits(1)).allMatch(millis -> millis <= 800);
    }

    /// Timeouts after each of a number of campaigns, in milliseconds.
    private List<Long> waits(int campaigns) {
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < campaigns; i++) {
            driver.timeout();
            waits.add(driver.raft.nextDeadlineNanos() / 1_000_000 - driver.nowMillis);
        }
        return waits;
    }

    @Test
    void aSecondLeaderInOneTermIsABrokenInvariant() {
        // given
        driver.receive(N2, beat(1, 0, 0, 0)).persistAll();

        // then
        assertThatThrownBy(() -> driver.receive(N3, beat(1, 0, 0, 0)))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("leads term 1, but so does");
    }

    @Test
    void aVoteIsSentOnlyOnceItIsDurable() {
        // when
        driver.receive(N2, new VoteRequest(1, LogPosition.ZERO, false));

        // then
        assertThat(driver.persists().getFirst().hardState())
                .isEqualTo(new HardState(1, N2.replica(), RaftDriver.LEASE_NANOS));
        assertThat(driver.sentTo(N2)).isEmpty();
        driver.persistAll();
        assertThat(driver.sentTo(N2)).containsExactly(new VoteReply(1, true));
    }

    @Test
    void thereIsOneVotePerTerm() {
        // given
        driver.receive(N2, new VoteRequest(1, LogPosition.ZERO, false)).persistAll();

        // when
        driver.receive(N3, new VoteRequest(1, LogPosition.ZERO, false));

        // then
        assertThat(driver.sentTo(N3)).containsExactly(new VoteReply(1, false));
    }

    @Test
    void theVoteIsKeptAcrossARestart() {
        // given
        Restored restored = restored(hard(3, N2), LogPosition.ZERO, List.of(), 0, 0);
        RaftDriver restarted = new RaftDriver(restored);

        // when
        restarted.receive(N3, new VoteRequest(3, LogPosition.ZERO, false));

        // then
        assertThat(restarted.sentTo(N3)).containsExactly(new VoteReply(3, false));
    }

    @Test
    void aCandidateWithAnOlderLogGetsNoVote() {
        // given a log that ends at 2/5
        Restored restored =
                restored(
                        hard(2, null),
                        LogPosition.ZERO,
                        List.of(new TermStart(1, 1), new TermStart(2, 4)),
                        5,
                        5);
        RaftDriver restarted = new RaftDriver(restored);

        // when a candidate's log is longer but ends in an older term
        restarted.receive(N2, new PreVoteRequest(4, new LogPosition(1, 9)));

        // then
        assertThat(restarted.sentTo(N2)).containsExactly(new PreVoteReply(2, false));
        restarted.receive(N2, new VoteRequest(4, new LogPosition(1, 9), false)).persistAll();
        assertThat(restarted.sentTo(N2)).containsExactly(new VoteReply(4, false));
    }

    @Test
    void aFollowerWithALeaderGrantsNoVoteAndKeepsItsTerm() {
        // given a follower of N2 in term 1
        driver.receive(N2, beat(1, 0, 0, 0)).persistAll();

        // when N3, which is cut off from the leader, campaigns
        driver.receive(N3, new PreVoteRequest(2, LogPosition.ZERO));

        // then
        assertThat(driver.sentTo(N3)).containsExactly(new PreVoteReply(1, false));
        driver.receive(N3, new VoteRequest(7, LogPosition.ZERO, false));
        assertThat(driver.raft.term()).isEqualTo(1);
        assertThat(driver.effects).isEmpty();
    }

    @Test
    void aHeartbeatIsAnsweredOnlyOnceItsTermIsDurable() {
        // when
        driver.receive(N2, beat(1, 0, 5, 0));

        // then
        assertThat(driver.sentTo(N2)).isEmpty();
        driver.persistAll();
        assertThat(driver.sentTo(N2)).containsExactly(new HeartbeatReply(1, 5));
    }

    @Test
    void aDeposedLeaderLearnsTheNewTerm() {
        // given
        driver.receive(N2, beat(4, 0, 0, 0)).persistAll();

        // when the leader of an older term sends a heartbeat
        driver.receive(N3, beat(3, 0, 9, 0));

        // then
        assertThat(driver.sentTo(N3)).containsExactly(new HeartbeatReply(4, 0));
    }

    @Test
    void aLeaderWithoutAQuorumStepsDown() {
        // given
        driver.elect();

        // when no replica answers for more than four election timeouts
        for (int beats = 0; beats < 18 && driver.raft.isLeader(); beats++) {
            driver.timeout();
        }

        // then
        assertThat(driver.raft.isLeader()).isFalse();
    }

    @Test
    void aLeaderWithAQuorumStays() {
        // given
        driver.elect();

        // when one of two followers answers
        for (int beats = 0; beats < 30; beats++) {
            driver.timeout();
            driver.receive(N3, new HeartbeatReply(1, 0));
        }

        // then
        assertThat(driver.raft.isLeader()).isTrue();
    }

    @Test
    void aCompletionOfAnEarlierWriteDoesNotMakeTheOwnVoteCount() {
        // given a candidate with the vote of another replica, and an entry that is still being
        // written
        driver.receive(N2, beat(1, 0, 0, 0)).persistAll();
        driver.receive(N2, RaftDriver.append(1, LogPosition.ZERO, 0, RaftDriver.entry(1, 1, "a")));
        long earlier = driver.persists().getLast().ticket();
        driver.timeout().receive(N3, new PreVoteReply(2, true));
        driver.receive(N3, new VoteReply(2, true));

        // when the entry is durable but its own vote is not
        driver.step(new RaftInput.Persisted(earlier));

        // then
        assertThat(driver.raft.role()).isEqualTo(RoleName.CANDIDATE);
        driver.persistAll();
        assertThat(driver.raft.isLeader()).isTrue();
    }

    // ---- slow disks ----------------------------------------------------------------------------

    @Test
    void aCandidateWaitsForItsDiskBeforeItCampaignsAgain() {
        // given a candidate whose own vote takes seconds to become durable
        driver.timeout().receive(N2, new PreVoteReply(1, true));

        // when its election timeout passes meanwhile
        driver.timeout().timeout();

        // then the election continues, and the others get twice the time that its own disk needed
        assertThat(driver.raft.role()).isEqualTo(RoleName.CANDIDATE);
        long writtenMillis = driver.nowMillis;
        driver.nowMillis += 1_000;
        driver.persistAll();
        assertThat(driver.sentTo(N2)).containsExactly(new VoteRequest(1, LogPosition.ZERO, false));
        assertThat(driver.raft.nextDeadlineNanos() / 1_000_000 - writtenMillis)
                .isGreaterThan(1_000 + 2 * 1_000 + 400);
    }

    @Test
    void aLateVoteCountsDuringThePreVoteForTheNextTerm() {
        // given a candidate without answers that has started a pre-vote for the next term
        driver.timeout().receive(N2, new PreVoteReply(1, true)).persistAll();
        driver.timeout();
        assertThat(driver.raft.role()).isEqualTo(RoleName.PRE_CANDIDATE);

        // when a vote arrives from a replica with a slow disk
        driver.receive(N3, new VoteReply(1, true));

        // then it wins the current term
        assertThat(driver.raft.isLeader()).isTrue();
        assertThat(driver.raft.term()).isEqualTo(1);
    }

    @Test
    void aVoterThatIsWritingItsVoteRejectsALaterPreVote() {
        // given
        driver.receive(N2, new VoteRequest(1, LogPosition.ZERO, false));

        // when another candidate would end the election for which the vote is written
        driver.receive(N3, new PreVoteRequest(2, LogPosition.ZERO));
        assertThat(driver.sentTo(N3)).containsExactly(new PreVoteReply(1, false));

        // then it agrees once the vote has been sent
        driver.persistAll();
        driver.receive(N3, new PreVoteRequest(2, LogPosition.ZERO));
        assertThat(driver.sentTo(N3)).containsExactly(new PreVoteReply(2, true));
    }
}

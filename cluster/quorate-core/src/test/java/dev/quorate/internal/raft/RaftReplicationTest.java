package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N1;
import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.append;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Log replication: §5.3, §5.4.2, and rules R1 and R2.
class RaftReplicationTest {
    private static final LogPosition START = LogPosition.ZERO;

    @Test
    void entriesLeaveTheMemoryWhenAllFollowersHaveThem() {
        // given a leader that has applied entries of 300 kB
        RaftDriver driver = RaftDriver.fresh().elect().step(new RaftInput.Applied(1));
        driver.receive(N3, new AppendAccepted(1, 1, 0));
        for (int i = 0; i < 3; i++) {
            driver.propose("x".repeat(100_000));
        }
        driver.persistAll();
        long last = driver.raft.lastPosition().index();
        driver.receive(N2, new AppendAccepted(1, last, 0));
        while (!driver.applied().isEmpty()) {
            driver.step(new RaftInput.Applied(driver.applied().getLast()));
        }
        assertThat(driver.raft.logMemoryBytes()).isGreaterThan(300_000);

        // when the last follower has them
        driver.receive(N3, new AppendAccepted(1, last, 0));

        // then at most 64 KiB are kept, for the next leader
        assertThat(driver.raft.logMemoryBytes()).isLessThanOrEqualTo(64 << 10);
    }

    @Test
    void anAppendIsAcceptedOnlyOnceItIsDurable() {
        // given
        RaftDriver follower = RaftDriver.fresh();

        // when
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a"), entry(1, 2, "b")));

        // then
        assertThat(follower.persists()).hasSize(1);
        assertThat(follower.persists().getFirst().entries()).hasSize(2);
        assertThat(follower.sentTo(N2)).isEmpty();
        follower.persistAll();
        assertThat(follower.sentTo(N2)).containsExactly(new AppendAccepted(1, 2, 0));
    }

    @Test
    void aLateCompletionDoesNotCountForReplacedEntries() {
        // given entries 1 to 3 of term 1 that are still being written
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(
                N2, append(1, START, 0, entry(1, 1, "a"), entry(1, 2, "b"), entry(1, 3, "c")));
        long first = follower.persists().getLast().ticket();

        // when the leader of term 2 replaces entries 2 and 3, and then the first write completes
        follower.receive(
                N3, append(2, new LogPosition(1, 1), 0, entry(2, 2, "x"), entry(2, 3, "y")));
        long second = follower.persists().getLast().ticket();
        follower.step(new RaftInput.Persisted(first));

        // then entry 1 is durable, and 2 and 3 are not (rule R1)
        assertThat(follower.raft.durableIndex()).isEqualTo(1);
        assertThat(follower.sentTo(N3)).doesNotContain(new AppendAccepted(2, 3, 0));
        follower.step(new RaftInput.Persisted(second));
        assertThat(follower.sentTo(N3)).containsExactly(new AppendAccepted(2, 3, 0));
    }

    @Test
    void aHeartbeatCommitsNoMoreThanWasVerified() {
        // given a follower with two entries of an old leader that the new one may lack
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a"), entry(1, 2, "b")));
        follower.persistAll();

        // when the new leader's heartbeat arrives before its truncating append
        follower.receive(N3, beat(2, 2, 0, 0)).persistAll();

        // then nothing is applied (rule R2)
        assertThat(follower.raft.commitIndex()).isZero();
        assertThat(follower.applied()).isEmpty();
    }

    @Test
    void nothingIsAppliedBeforeItIsDurableHere() {
        // given
        RaftDriver follower = RaftDriver.fresh();

        // when an append arrives with an entry that is already committed
        follower.receive(N2, append(1, START, 1, entry(1, 1, "a")));

        // then
        assertThat(follower.raft.commitIndex()).isEqualTo(1);
        assertThat(follower.applied()).isEmpty();
        follower.persistAll();
        assertThat(follower.applied()).containsExactly(1L);
    }

    @Test
    void aGapIsRejectedWithTheEndOfTheLog() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a"))).persistAll();

        // when
        follower.receive(N2, append(1, new LogPosition(1, 5), 0, entry(1, 6, "f")));

        // then
        assertThat(follower.sentTo(N2)).containsExactly(new AppendRejected(1, 5, 1, 1, 0));
    }

    @Test
    void aConflictIsRejectedWithTheEndOfTheLastTermThatCanMatch() {
        // given a follower with 1/1–3 and 3/4–9
        Restored restored =
                restored(
                        hard(3, null),
                        START,
                        List.of(new TermStart(1, 1), new TermStart(3, 4)),
                        9,
                        9);
        RaftDriver follower = new RaftDriver(restored);

        // when a leader probes whose entry 8 is of term 2
        follower.receive(N2, append(4, new LogPosition(2, 8), 0)).persistAll();

        // then the whole of term 3 is skipped at once
        assertThat(follower.sentTo(N2)).containsExactly(new AppendRejected(4, 8, 1, 3, 0));
    }

    @Test
    void aCommittedEntryIsNeverReplaced() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, append(1, START, 1, entry(1, 1, "a"))).persistAll();

        // then a leader that would replace it breaks an invariant, and the replica halts
        assertThatThrownBy(() -> follower.receive(N3, append(2, START, 0, entry(2, 1, "x"))))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("2/1");
    }

    @Test
    void anotherContentAtTheSamePositionIsABrokenInvariant() {
        // given
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a")));

        // then a repeated entry must be equal, or two leaders have written in one term
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a")));
        assertThatThrownBy(() -> follower.receive(N2, append(1, START, 0, entry(1, 1, "x"))))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("two entries 1/1");
    }

    @Test
    void aMalformedAppendIsIgnored() {
        // given
        RaftDriver follower = RaftDriver.fresh();

        // when entries have a gap, or are of a later term than their sender's
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a"), entry(1, 3, "c")));
        follower.receive(N2, append(1, START, 0, entry(5, 1, "a")));

        // then
        assertThat(follower.raft.lastPosition()).isEqualTo(START);
    }

    @Test
    void theLeaderCountsItsOwnCopyOnlyWhenItIsDurable() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        assertThat(leader.raft.commitIndex()).isEqualTo(1);

        // when
        leader.propose("a");

        // then it is sent at once but committed only with two durable copies
        assertThat(leader.sentTo(N2)).hasSize(1);
        leader.receive(N2, new AppendAccepted(1, 2, 0));
        assertThat(leader.raft.commitIndex()).isEqualTo(1);
        leader.persistAll();
        assertThat(leader.raft.commitIndex()).isEqualTo(2);
        assertThat(leader.applied()).isEmpty(); // the first batch is still being applied
        leader.step(new RaftInput.Applied(1));
        assertThat(leader.applied()).containsExactly(2L);
    }

    @Test
    void theLeaderAppliesOnlyWhatItHoldsDurably() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        leader.propose("a");
        leader.receive(N2, new AppendAccepted(1, 2, 0));
        leader.receive(N3, new AppendAccepted(1, 2, 0));

        // then
        assertThat(leader.raft.commitIndex()).isEqualTo(2);
        assertThat(leader.applied()).isEmpty();
        leader.persistAll();
        assertThat(leader.applied()).containsExactly(2L);
    }

    @Test
    void entriesOfEarlierTermsCommitOnlyThroughOneOfTheOwnTerm() {
        // given a leader of term 2 with two entries of term 1 (figure 8)
        Restored restored = restored(hard(1, null), START, List.of(new TermStart(1, 1)), 2, 2);
        RaftDriver leader = new RaftDriver(restored);
        leader.timeout();
        leader.receive(N2, new RaftMessage.PreVoteReply(2, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(2, true)).persistAll();

        // when a majority holds the old entries
        leader.receive(N2, new AppendAccepted(2, 2, 0));

        // then they are committed only with the first entry of the new term
        assertThat(leader.raft.commitIndex()).isZero();
        leader.receive(N2, new AppendAccepted(2, 3, 0));
        assertThat(leader.raft.commitIndex()).isEqualTo(3);
    }

    @Test
    void aFollowerIsProbedOneAppendAtATimeThenPipelined() {
        // given a leader whose follower N3 has not answered yet
        RaftDriver leader = RaftDriver.fresh().elect();

        // when
        leader.propose("a");
        List<RaftMessage> toSilent = leader.sentTo(N3);
        List<RaftMessage> toKnown = leader.sentTo(N2);
        leader.propose("b");

        // then
        assertThat(toSilent).isEmpty();
        assertThat(toKnown).hasSize(1);
        assertThat(leader.sentTo(N2)).hasSize(1);
        assertThat(leader.sentTo(N3)).isEmpty();
    }

    @Test
    void theNumberOfAppendsInFlightIsLimited() {
        // given
        RaftDriver leader = RaftDriver.with(window(3, 1 << 20)).elect();

        // when eight entries are proposed one by one without an answer
        assertThat(appendsOf(leader, 8)).isEqualTo(3);

        // then the remaining ones are sent after the first answer
        leader.receive(N2, new AppendAccepted(1, 2, 0));
        assertThat(((AppendRequest) leader.sentTo(N2).getFirst()).entries()).hasSize(5);
    }

    @Test
    void theBytesOfAppendsInFlightAreLimited() {
        // given a window for less than three entries of 49 bytes
        RaftDriver leader = RaftDriver.with(window(100, 98)).elect();

        // then
        assertThat(appendsOf(leader, 8)).isEqualTo(2);
        leader.receive(N2, new AppendAccepted(1, 3, 0));
        assertThat(leader.sentTo(N2)).hasSize(1);
    }

    private static RaftConfig.Limits window(int messages, int bytes) {
        return new RaftConfig.Limits(1_000, messages, bytes, 100_000, 0, 1_000, 4, 100, 1_000);
    }

    /// Number of appends that are sent to N2 while this number of entries is proposed.
    private static int appendsOf(RaftDriver leader, int entries) {
        int appends = 0;
        for (int i = 0; i < entries; i++) {
            appends += leader.propose("a").sentTo(N2).size();
        }
        return appends;
    }

    @Test
    void theLeaderContinuesFromTheHintOfARejection() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.propose("a").propose("b").persistAll();
        leader.receive(N3, new AppendRejected(1, 0, 0, 0, 0));

        // then it sends everything from the first entry on
        AppendRequest again = (AppendRequest) leader.sentTo(N3).getFirst();
        assertThat(again.previous()).isEqualTo(START);
        assertThat(again.entries()).hasSize(3);
    }

    @Test
    void aSlowFollowerGetsNoEntryTwice() {
        // given an append without an answer
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.propose("a");

        // when only heartbeats are answered for a second
        List<AppendRequest> sent = appendsDuringHeartbeats(leader, N2);

        // then it is only asked whether it has the entry
        assertThat(sent).isNotEmpty().allMatch(append -> append.entries().isEmpty());
        assertThat(sent).allMatch(append -> append.previous().index() == 2);
    }

    @Test
    void lostAppendsAreSentAgain() {
        // given a poll for an append that was lost
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.propose("a");
        var _ = appendsDuringHeartbeats(leader, N2);

        // when the follower rejects it
        leader.receive(N2, new AppendRejected(1, 2, 1, 1, 0));

        // then
        AppendRequest again = (AppendRequest) leader.sentTo(N2).getFirst();
        assertThat(again.previous().index()).isEqualTo(1);
        assertThat(again.entries()).hasSize(1);
    }

    @Test
    void aProbeIsRepeatedOnlyAfterARejection() {
        // given a probe of three entries
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.propose("a").propose("b").persistAll();
        leader.receive(N3, new AppendRejected(1, 0, 0, 0, 0));

        // when it is not answered, then polls follow
        assertThat(appendsDuringHeartbeats(leader, N3))
                .isNotEmpty()
                .allMatch(append -> append.entries().isEmpty() && append.previous().index() == 3);

        // when two of them are rejected, then the probe is sent once more
        leader.receive(N3, new AppendRejected(1, 3, 0, 0, 0));
        assertThat(((AppendRequest) leader.sentTo(N3).getFirst()).entries()).hasSize(3);
        leader.receive(N3, new AppendRejected(1, 3, 0, 0, 0));
        assertThat(leader.sentTo(N3)).isEmpty();
    }

    private static List<AppendRequest> appendsDuringHeartbeats(RaftDriver leader, Member to) {
        List<RaftMessage> sent = new ArrayList<>();
        for (int beats = 0; beats < 10; beats++) {
            sent.addAll(leader.timeout().sentTo(to));
            sent.addAll(leader.receive(N2, new RaftMessage.HeartbeatReply(1, 0)).sentTo(to));
        }
        return sent.stream()
                .filter(AppendRequest.class::isInstance)
                .map(AppendRequest.class::cast)
                .toList();
    }

    @Test
    void aLaggingFollowerIsServedFromDisk() {
        // given a leader that keeps no applied entries in memory
        RaftConfig.Limits small =
                new RaftConfig.Limits(1_000, 8, 1, 100_000, 0, 1_000, 4, 100, 1_000);
        RaftDriver leader = new RaftDriver(Restored.NOTHING, small).elect();
        leader.step(new RaftInput.Applied(1));
        for (int i = 2; i <= 5; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(1, i, 0));
            leader.step(new RaftInput.Applied(i));
        }

        // when N3 turns out to have no entries
        leader.receive(N3, new AppendRejected(1, 0, 0, 0, 0));

        // then the entries are read back and sent
        assertThat(leader.effects).contains(new RaftEffect.ReadLog(N3.replica(), 1, 1_000));
        leader.step(
                new RaftInput.LogRead(N3.replica(), List.of(entry(1, 1, ""), entry(1, 2, "c2"))));
        assertThat(((AppendRequest) leader.sentTo(N3).getFirst()).entries()).hasSize(2);
    }

    @Test
    void aRestartedStateMachineIsFedFromDisk() {
        // given a log of five entries, two of which the state machine has applied
        Restored restored = restored(hard(1, null), START, List.of(new TermStart(1, 1)), 5, 5);
        RaftDriver follower = new RaftDriver(restored);
        follower.raft.step(follower.now(), new RaftInput.Opened(2), follower.credits, effect -> {});

        // when the leader reports four committed entries
        follower.receive(N2, append(1, new LogPosition(1, 5), 4)).persistAll();
        assertThat(follower.effects.toString() + follower.raft).contains("commit=4");
        follower.step(
                new RaftInput.LogRead(
                        N1.replica(),
                        List.of(
                                entry(1, 2, "b"),
                                entry(1, 3, "c"),
                                entry(1, 4, "d"),
                                entry(1, 5, "e"))));

        // then it gets the committed ones, and the last applied one again for its term and log time
        assertThat(follower.applied()).containsExactly(2L, 3L, 4L);
    }

    @Test
    void stampsStrictlyIncreaseEvenIfTheClockDoesNot() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();

        // when two commands are proposed in the same microsecond
        leader.propose("a");
        Entry first = leader.persists().getFirst().entries().getFirst();
        leader.propose("b");
        Entry second = leader.persists().getFirst().entries().getFirst();

        // then
        assertThat(second.stampMicros()).isGreaterThan(first.stampMicros());
    }

    @Test
    void aLeaderWithTooManyUncommittedBytesRejectsProposals() {
        // given
        RaftConfig.Limits small =
                new RaftConfig.Limits(1_000, 8, 1_000, 100, 0, 1_000, 4, 100, 1_000);
        RaftDriver leader = new RaftDriver(Restored.NOTHING, small).elect();
        leader.propose("a").propose("b").propose("c");

        // when
        leader.propose("d");

        // then
        assertThat(leader.effects)
                .contains(new RaftEffect.Rejected(1, RaftEffect.Reason.OVERLOADED, N1));
    }

    /// A follower with two durable entries of term 1.
    private static RaftDriver withTwoOfTermOne() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, append(1, START, 0, entry(1, 1, "a"), entry(1, 2, "b")));
        return follower.persistAll();
    }

    @Test
    void aMatchingAppendDoesNotTruncate() {
        // given
        RaftDriver follower = withTwoOfTermOne();

        // when the next leader probes at index 1, where the logs are equal
        follower.receive(N3, append(2, new LogPosition(1, 1), 0)).persistAll();

        // then the following entry is kept, because it may be committed (§5.3)
        assertThat(follower.raft.lastPosition()).isEqualTo(new LogPosition(1, 2));
    }

    @Test
    void anAppendCommitsNoMoreThanItHasVerified() {
        // given
        RaftDriver follower = withTwoOfTermOne();

        // when the next leader, which has committed another entry 2, verifies only entry 1
        follower.receive(N3, append(2, START, 2, entry(1, 1, "a"))).persistAll();

        // then
        assertThat(follower.raft.commitIndex()).isEqualTo(1);
    }

    @Test
    void aFollowerAcknowledgesNoMoreThanWasVerified() {
        // given
        RaftDriver follower = withTwoOfTermOne();

        // when the next leader verifies entry 1
        follower.receive(N3, append(2, START, 0, entry(1, 1, "a")));
        List<RaftMessage> answers = new ArrayList<>(follower.sentTo(N3));
        answers.addAll(follower.persistAll().sentTo(N3));

        // then entry 2 is durable but may differ from the leader's
        assertThat(answers).containsExactly(new AppendAccepted(2, 1, 0));
    }
}

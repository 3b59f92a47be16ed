package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compaction of the log (rule R3), and entries that are kept for followers.
class RaftCompactionTest {
    private static final Bytes DIGEST = Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]);

    /// Compacts ten entries at a time, and keeps twenty for silent followers.
    private static final RaftConfig.Limits LIMITS = RaftConfig.Limits.DEFAULT.withLog(10, 20);

    @Test
    void onlyDurablyAppliedEntriesAreCompacted() {
        // given a group in which all replicas hold a hundred entries
        RaftDriver leader = new RaftDriver(Restored.NOTHING, LIMITS).elect();
        for (int i = 2; i <= 100; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(1, i, 0));
            leader.receive(N3, new AppendAccepted(1, i, 0));
        }
        leader.step(new RaftInput.Applied(1)).step(new RaftInput.Applied(100));

        // when the state machine has applied all of them, fifty of them durably
        leader.timeout();
        assertThat(leader.effects).noneMatch(RaftEffect.Compact.class::isInstance);
        leader.step(new RaftInput.DurablyApplied(50));
        leader.receive(N2, new RaftMessage.HeartbeatReply(1, 1));
        leader.timeout();

        // then the last durable one is kept for its log time
        assertThat(leader.effects).contains(new RaftEffect.Compact(49, 1, RaftDriver.THREE));
        assertThat(leader.raft.compacted()).isEqualTo(new LogPosition(1, 49));
    }

    @Test
    void aFewLargeEntriesAreCompactedIfTheJournalNeedsTheirSpace() {
        // given five entries, which are fewer than are compacted otherwise
        RaftDriver leader = new RaftDriver(Restored.NOTHING, LIMITS).elect();
        for (int i = 2; i <= 5; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(1, i, 0));
        }
        leader.step(new RaftInput.Applied(1)).step(new RaftInput.Applied(5));
        leader.step(new RaftInput.DurablyApplied(3));

        // when
        leader.step(new RaftInput.Compact());

        // then the rest follows as soon as the state machine has them durably
        assertThat(leader.effects).contains(new RaftEffect.Compact(2, 1, RaftDriver.THREE));
        leader.step(new RaftInput.DurablyApplied(5));
        assertThat(leader.effects).contains(new RaftEffect.Compact(4, 1, RaftDriver.THREE));
    }

    @Test
    void aSilentFollowerDoesNotPreventCompaction() {
        // given a leader that may keep 20 entries for silent followers
        RaftDriver leader = new RaftDriver(Restored.NOTHING, LIMITS).elect();
        for (int i = 2; i <= 100; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(1, i, 0));
        }
        leader.step(new RaftInput.Applied(1)).step(new RaftInput.Applied(100));
        leader.step(new RaftInput.DurablyApplied(100));

        // when N3 has been silent for many election timeouts
        boolean compacted = false;
        for (int i = 0; i < 60 && !compacted; i++) {
            leader.receive(N2, new RaftMessage.HeartbeatReply(1, i));
            leader.timeout();
            compacted = leader.effects.stream().anyMatch(RaftEffect.Compact.class::isInstance);
        }

        // then
        assertThat(compacted).isTrue();
        assertThat(leader.raft.isLeader()).isTrue();
    }

    @Test
    void theLogAfterAnOfferedSnapshotIsKept() {
        // given a leader that keeps 20 entries for lagging followers, and N3, which waits for a
        // snapshot
        RaftDriver leader = offering();

        // when many more entries are committed and durably applied meanwhile
        for (int i = 14; i <= 300; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(2, i, 0));
            leader.receive(N3, new RaftMessage.HeartbeatReply(2, i));
            leader.step(new RaftInput.Applied(i)).step(new RaftInput.DurablyApplied(i));
            leader.timeout();
            assertThat(leader.effects)
                    .noneMatch(RaftEffect.Compact.class::isInstance)
                    .noneMatch(RaftEffect.ReleaseSnapshot.class::isInstance);
        }

        // then the log continues after the snapshot once it is installed
        leader.receive(N3, new AppendAccepted(2, 12, 0));
        assertThat(leader.sentTo(N3))
                .anyMatch(message ->
                        message instanceof RaftMessage.AppendRequest request
                                && request.previous().index() == 12);
    }

    @Test
    void theLogAfterAnInstalledSnapshotIsKeptUntilTheFollowerHasIt() {
        // given N3, which has installed a snapshot while the leader appended hundreds of entries
        RaftDriver leader = offering();
        for (int i = 14; i <= 300; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(2, i, 0));
            leader.receive(N3, new RaftMessage.HeartbeatReply(2, i));
            leader.step(new RaftInput.Applied(i)).step(new RaftInput.DurablyApplied(i));
        }
        leader.timeout();
        leader.receive(N3, new AppendAccepted(2, 12, 0));

        // when it needs many heartbeat intervals to receive the remaining log
        for (int has = 20; has < 300; has += 20) {
            leader.receive(N2, new RaftMessage.HeartbeatReply(2, has)).timeout();
            assertThat(leader.raft.compacted().index()).isLessThan(has);
            assertThat(leader.effects).doesNotContain(new RaftEffect.TakeSnapshot());
            leader.receive(N3, new AppendAccepted(2, has, 0));
        }

        // then the log is compacted afterwards
        leader.receive(N3, new AppendAccepted(2, 300, 0));
        leader.receive(N2, new RaftMessage.HeartbeatReply(2, 400)).timeout();
        assertThat(leader.raft.compacted().index()).isGreaterThan(280);
    }

    @Test
    void aSnapshotThatEndsBeforeTheLogIsNotOfferedAgain() {
        // given a leader with an offered snapshot and many later entries
        RaftDriver leader = offering();
        for (int i = 14; i <= 40; i++) {
            leader.propose("c" + i).persistAll();
            leader.receive(N2, new AppendAccepted(2, i, i));
            leader.step(new RaftInput.Applied(i)).step(new RaftInput.DurablyApplied(i));
        }

        // when it removes entries after the snapshot, because the journal needs their space
        leader.step(new RaftInput.Compact());
        assertThat(leader.raft.compacted().index()).isGreaterThan(12);

        // then it takes a new one, and does not offer the old one again
        assertThat(leader.effects)
                .contains(new RaftEffect.ReleaseSnapshot(), new RaftEffect.TakeSnapshot());
        leader.timeout();
        assertThat(leader.sentTo(N3)).noneMatch(RaftMessage.SnapshotOffer.class::isInstance);
    }

    @Test
    void aSnapshotAtAnUnknownPositionIsReleased() {
        RaftDriver leader = waitedFor();

        leader.step(new RaftInput.SnapshotTaken(new LogPosition(7, 12), 12, 99, DIGEST));

        assertThat(leader.effects).contains(new RaftEffect.ReleaseSnapshot());
        assertThat(leader.sentTo(N3)).noneMatch(RaftMessage.SnapshotOffer.class::isInstance);
    }

    /// A leader whose log begins after 1/10 and that has offered N3 a snapshot up to 1/12.
    private static RaftDriver offering() {
        RaftDriver leader = waitedFor();
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 12), 12, 99, DIGEST));
        return leader;
    }

    /// A leader that takes a snapshot for N3.
    private static RaftDriver waitedFor() {
        Restored compacted =
                restored(
                        hard(1, null),
                        new LogPosition(1, 10),
                        List.of(new TermStart(1, 11)),
                        12,
                        12);
        RaftDriver leader = new RaftDriver(compacted, LIMITS);
        leader.timeout();
        leader.receive(N2, new RaftMessage.PreVoteReply(2, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(2, true)).persistAll();
        leader.receive(N2, new AppendAccepted(2, 13, 0));
        leader.step(new RaftInput.Opened(12));
        leader.step(new RaftInput.LogRead(RaftDriver.N1.replica(), List.of(entry(1, 12, "b"))));
        leader.step(new RaftInput.Applied(12)).step(new RaftInput.Applied(13));
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        return leader;
    }

    @Test
    void aFollowerReportsTheEndOfItsLogForAProbeBeforeIt() {
        // given a log that begins and ends after a snapshot
        RaftDriver follower =
                new RaftDriver(
                        RaftDriver.restored(
                                RaftDriver.hard(2, null),
                                new LogPosition(1, 50),
                                List.of(),
                                50,
                                50));

        // when a new leader probes far before that, one entry at a time
        Entry entry = new Entry(1, 11, 11, Entry.Kind.COMMAND, Bytes.utf8("x"));
        follower.receive(
                N2,
                new RaftMessage.AppendRequest(2, new LogPosition(1, 10), List.of(entry), 50, 7, 0));

        // then the follower accepts: compacted entries are committed, so the leader has them too
        assertThat(follower.sentTo(N2)).containsExactly(new RaftMessage.AppendAccepted(2, 50, 7));
    }
}

package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.THREE;
import static dev.quorate.internal.raft.RaftDriver.append;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.FetchSnapshot;
import dev.quorate.internal.raft.RaftEffect.Installed;
import dev.quorate.internal.raft.RaftEffect.MarkInstalling;
import dev.quorate.internal.raft.RaftEffect.RestoreSnapshot;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.SnapshotOffer;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Snapshots between replicas (thesis §5.1), following the steps of rule R4.
class RaftSnapshotTest {
    static final Bytes DIGEST = Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]);
    static final SnapshotMeta META =
            new SnapshotMeta(new LogPosition(1, 10), 1_010, THREE, 5, DIGEST);
    private static final SnapshotOffer OFFER = new SnapshotOffer(1, META, 3);

    /// A leader whose log begins after 1/10 and whose state machine has applied 12 entries.
    static RaftDriver compactedLeader() {
        RaftDriver leader =
                new RaftDriver(
                        restored(
                                hard(1, null),
                                new LogPosition(1, 10),
                                List.of(new TermStart(1, 11)),
                                12,
                                12));
        leader.timeout();
        leader.receive(N2, new RaftMessage.PreVoteReply(2, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(2, true)).persistAll();
        leader.receive(N2, new AppendAccepted(2, 13, 0));
        leader.step(new RaftInput.Opened(12));
        // the last applied entry is read again
        leader.step(new RaftInput.LogRead(RaftDriver.N1.replica(), List.of(entry(1, 12, "b"))));
        leader.step(new RaftInput.Applied(12));
        return leader;
    }

    static RaftDriver fetchedFollower() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, OFFER);
        return follower.step(new RaftInput.SnapshotFetched(META));
    }

    static long ticket(RaftDriver driver) {
        for (RaftEffect effect : driver.effects) {
            if (effect instanceof MarkInstalling(long ticket, SnapshotMeta _)) {
                return ticket;
            }
            if (effect instanceof Installed(long ticket, SnapshotMeta _, boolean _)) {
                return ticket;
            }
        }
        throw new AssertionError("no mark in " + driver.effects);
    }

    @Test
    void aFollowerThatLacksCompactedEntriesIsOfferedASnapshot() {
        // given
        RaftDriver leader = compactedLeader();

        // when N3's log ends before the leader's log begins
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));

        // then a snapshot is taken, and offered with the configuration at its index
        assertThat(leader.effects).contains(new RaftEffect.TakeSnapshot());
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 12), 12, 99, DIGEST));
        SnapshotMeta taken = new SnapshotMeta(new LogPosition(1, 12), 12, THREE, 99, DIGEST);
        assertThat(leader.sentTo(N3)).containsExactly(new SnapshotOffer(2, taken, 0));

        // and the log continues after it is installed
        leader.receive(N3, new AppendAccepted(2, 12, 0));
        assertThat(leader.sentTo(N3))
                .anyMatch(message ->
                        message instanceof RaftMessage.AppendRequest request
                                && request.previous().index() == 12);
        leader.timeout();
        assertThat(leader.effects).contains(new RaftEffect.ReleaseSnapshot());
    }

    @Test
    void aSnapshotContainsTheConfigurationAtItsIndex() {
        // given a leader that has just added a learner
        RaftDriver leader = compactedLeader();
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        leader.step(new RaftInput.ChangeMembers(1, THREE.voters(), List.of(RaftDriver.N4)));
        assertThat(leader.raft.configuration().learners()).containsExactly(RaftDriver.N4);

        // when the snapshot ends before that change
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 12), 12, 99, DIGEST));

        // then
        SnapshotMeta taken = new SnapshotMeta(new LogPosition(1, 12), 12, THREE, 99, DIGEST);
        assertThat(leader.sentTo(N3)).containsExactly(new SnapshotOffer(2, taken, 0));
    }

    @Test
    void anOfferIsFetchedOnce() {
        // given
        RaftDriver follower = RaftDriver.fresh();

        // when
        follower.receive(N2, OFFER);
        assertThat(follower.effects).contains(new FetchSnapshot(N2, META));
        follower.receive(N2, OFFER);

        // then
        assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);

        // until the fetch has failed
        follower.step(new RaftInput.SnapshotNotFetched(META)).receive(N2, OFFER);
        assertThat(follower.effects).contains(new FetchSnapshot(N2, META));
    }

    @Test
    void theMarkIsDurableBeforeTheRestoreAndTheLogIsResetAfterIt() {
        // when the snapshot is fetched, it is marked in the journal
        RaftDriver follower = fetchedFollower();
        assertThat(follower.effects).anyMatch(MarkInstalling.class::isInstance);
        assertThat(follower.effects).noneMatch(RestoreSnapshot.class::isInstance);

        // when the mark is durable, it is restored
        follower.step(new RaftInput.Persisted(ticket(follower)));
        assertThat(follower.effects).contains(new RestoreSnapshot(META));

        // when it is restored, the log is reset
        follower.step(new RaftInput.SnapshotRestored(10));
        assertThat(follower.effects)
                .anyMatch(effect -> effect instanceof Installed it && !it.keepsSuffix());
        long installed = ticket(follower);
        assertThat(follower.sentTo(N2)).isEmpty();

        // and the leader is informed only after that is durable, even if it asks again
        follower.receive(N2, OFFER);
        assertThat(follower.sentTo(N2)).noneMatch(AppendAccepted.class::isInstance);
        assertThat(follower.raft.lastPosition()).isEqualTo(LogPosition.ZERO);
        follower.step(new RaftInput.Persisted(installed));
        assertThat(follower.sentTo(N2)).contains(new AppendAccepted(1, 10, 3));
        assertThat(follower.raft.lastPosition()).isEqualTo(new LogPosition(1, 10));
        assertThat(follower.raft.appliedIndex()).isEqualTo(10);
        assertThat(follower.raft.commitIndex()).isEqualTo(10);
    }

    @Test
    void anInstallingReplicaAcceptsNoEntriesAndDoesNotCampaign() {
        // given
        RaftDriver follower = fetchedFollower();

        // when
        follower.receive(N2, append(1, LogPosition.ZERO, 0, entry(1, 1, "a")));

        // then
        assertThat(follower.raft.lastPosition()).isEqualTo(LogPosition.ZERO);
        follower.timeout();
        assertThat(follower.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);
    }

    @Test
    void unwrittenEntriesAreDroppedByAnInstallation() {
        // given a follower with more entries than its disk accepts at once
        RaftConfig.Limits some = RaftConfig.Limits.DEFAULT;
        RaftDriver follower =
                new RaftDriver(
                        Restored.NOTHING,
                        new RaftConfig.Limits(
                                some.messageBytes(),
                                some.inflightMessages(),
                                1,
                                some.uncommittedBytes(),
                                some.cacheBytes(),
                                some.applyBytes(),
                                2,
                                some.compactEntries(),
                                some.retainEntries()));
        follower.receive(
                N2,
                append(
                        1,
                        LogPosition.ZERO,
                        0,
                        entry(1, 1, "a"),
                        entry(1, 2, "b"),
                        entry(1, 3, "c"),
                        entry(1, 4, "d"),
                        entry(1, 5, "e")));
        assertThat(follower.persists()).hasSize(2);

        // when a snapshot is installed that ends after the log
        follower.receive(N2, OFFER);
        follower.step(new RaftInput.SnapshotFetched(META));
        follower.step(new RaftInput.Persisted(ticket(follower)));
        long second = follower.persists().getLast().ticket();
        follower.step(new RaftInput.SnapshotRestored(10));
        assertThat(follower.effects).anyMatch(Installed.class::isInstance);
        follower.step(new RaftInput.Persisted(second));

        // then
        assertThat(follower.persists()).isEmpty();
    }

    @Test
    void entriesReadBeforeAnInstallationAreNotApplied() {
        // given a follower that reads entries to be applied when a snapshot arrives
        RaftDriver follower =
                new RaftDriver(
                        restored(
                                hard(1, null),
                                new LogPosition(1, 2),
                                List.of(new TermStart(1, 3)),
                                8,
                                8));
        follower.step(new RaftInput.Opened(2));
        follower.receive(N2, append(1, new LogPosition(1, 8), 8));
        assertThat(follower.effects)
                .anyMatch(effect ->
                        effect instanceof RaftEffect.ReadLog read && read.fromIndex() == 3);
        follower.receive(N2, OFFER);
        follower.step(new RaftInput.SnapshotFetched(META));
        long marked = ticket(follower);

        // when the entries have been read
        follower.step(new RaftInput.LogRead(RaftDriver.N1.replica(), List.of(entry(1, 3, "c"))));

        // then they are ignored, and the snapshot is installed
        assertThat(follower.effects).noneMatch(RaftEffect.Apply.class::isInstance);
        follower.step(new RaftInput.Persisted(marked));
        assertThat(follower.effects).contains(new RestoreSnapshot(META));
    }

    @Test
    void aRestartAfterTheMarkRestoresTheSnapshot() {
        // given
        Restored marked =
                new Restored(hard(1, null), LogPosition.ZERO, List.of(), 0, 0, List.of(), META);

        // when the state machine was not changed yet
        RaftDriver replica = new RaftDriver(marked);

        // then
        assertThat(replica.effects).contains(new RestoreSnapshot(META));
    }

    @Test
    void aRestartAfterTheRestoreOnlyResetsTheLog() {
        // given a mark, and a state machine that has been restored already
        Restored marked =
                new Restored(hard(1, null), LogPosition.ZERO, List.of(), 0, 0, List.of(), META);
        RaftDriver replica = RaftDriver.unopened(marked);
        replica.step(new RaftInput.Opened(10));

        // then
        assertThat(replica.effects)
                .anyMatch(effect -> effect instanceof Installed it && it.meta().equals(META));
        assertThat(replica.effects).noneMatch(RestoreSnapshot.class::isInstance);
    }

    @Test
    void aLogWithTheLastPositionNeedsNoSnapshot() {
        // given
        RaftDriver follower =
                new RaftDriver(
                        restored(
                                hard(1, null),
                                LogPosition.ZERO,
                                List.of(new TermStart(1, 1)),
                                12,
                                12));

        // when
        follower.receive(N2, OFFER);

        // then it learns that the position is committed, and keeps the following entries
        assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);
        assertThat(follower.raft.commitIndex()).isEqualTo(10);
        assertThat(follower.raft.lastPosition()).isEqualTo(new LogPosition(1, 12));
        follower.persistAll();
        assertThat(follower.raft.lastPosition()).isEqualTo(new LogPosition(1, 12));
    }

    @Test
    void aSnapshotBeforeTheCommitIndexIsNotInstalled() {
        // given a fetch during which the follower has committed more
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N2, OFFER);
        Entry[] entries = new Entry[11];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = entry(1, i + 1, "c" + i);
        }
        follower.receive(N2, append(1, LogPosition.ZERO, 11, entries)).persistAll();

        // when
        follower.step(new RaftInput.SnapshotFetched(META));

        // then (rule R4)
        assertThat(follower.effects).containsExactly(new RaftEffect.DropFetched());
    }

    /// A restarted replica with twelve entries of term 1 and a mark for a snapshot that its state
    /// machine has already restored.
    private static RaftDriver installingBehind(SnapshotMeta meta) {
        RaftDriver replica =
                RaftDriver.unopened(
                        new Restored(
                                hard(2, null),
                                LogPosition.ZERO,
                                List.of(new TermStart(1, 1)),
                                12,
                                12,
                                List.of(),
                                meta));
        return replica.step(new RaftInput.Opened(meta.index()));
    }

    @Test
    void aMatchingSuffixAfterTheSnapshotIsKept() {
        // when the log contains the last position of the snapshot
        RaftDriver replica = installingBehind(META);

        // then the following entries are kept, because they may have been acknowledged
        replica.step(new RaftInput.Persisted(ticket(replica)));
        assertThat(replica.raft.lastPosition()).isEqualTo(new LogPosition(1, 12));
        assertThat(replica.raft.compacted()).isEqualTo(new LogPosition(1, 10));
    }

    @Test
    void aSuffixThatDoesNotMatchIsDropped() {
        // when the log has an entry of another term at that index
        RaftDriver replica =
                installingBehind(new SnapshotMeta(new LogPosition(2, 10), 1_010, THREE, 5, DIGEST));

        // then
        replica.step(new RaftInput.Persisted(ticket(replica)));
        assertThat(replica.raft.lastPosition()).isEqualTo(new LogPosition(2, 10));
    }

    @Test
    void theRestoreWaitsForTheDurableMark() {
        // given
        RaftDriver follower = fetchedFollower();

        // when there is another input before the write completes
        follower.step(new RaftInput.Wakeup());

        // then
        assertThat(follower.effects).noneMatch(RestoreSnapshot.class::isInstance);
    }

    @Test
    void aDeposedLeaderReleasesItsSnapshot() {
        // given
        RaftDriver leader = compactedLeader();
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 12), 12, 99, DIGEST));

        // when
        leader.receive(N2, beat(3, 0, 0, 0));

        // then
        assertThat(leader.effects).contains(new RaftEffect.ReleaseSnapshot());
    }

    @Test
    void aFailedSnapshotIsRetriedAtTheNextHeartbeat() {
        // given
        RaftDriver leader = compactedLeader();
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        assertThat(leader.effects).contains(new RaftEffect.TakeSnapshot());

        // when
        leader.step(new RaftInput.SnapshotNotTaken());

        // then
        assertThat(leader.effects).doesNotContain(new RaftEffect.TakeSnapshot());
        leader.timeout();
        assertThat(leader.effects).contains(new RaftEffect.TakeSnapshot());
    }

    @Test
    void noSnapshotIsTakenForASilentFollower() {
        // given a silent follower that needs a snapshot
        RaftDriver leader = compactedLeader();
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        leader.step(new RaftInput.SnapshotNotTaken());
        long awayMillis = leader.nowMillis + 4_000;
        while (leader.nowMillis <= awayMillis) {
            leader.receive(N2, new RaftMessage.HeartbeatReply(2, 0)).timeout();
            leader.step(new RaftInput.SnapshotNotTaken());
        }

        // when the leader sends further heartbeats
        leader.receive(N2, new RaftMessage.HeartbeatReply(2, 0)).timeout();
        assertThat(leader.effects).doesNotContain(new RaftEffect.TakeSnapshot());

        // then one is taken as soon as the follower answers again
        leader.receive(N3, new RaftMessage.HeartbeatReply(2, 0));
        assertThat(leader.effects).contains(new RaftEffect.TakeSnapshot());
    }

    @Test
    void aReplicaWithAStoppedStateMachineDoesNotLead() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.receive(N2, new RaftMessage.HeartbeatReply(1, 0));

        // when its state machine has stopped (rule R9)
        leader.step(new RaftInput.ApplyStopped());
        leader.timeout();

        // then it transfers its leadership
        assertThat(leader.sentTo(N2)).contains(new RaftMessage.TimeoutNow(1));

        // and does not campaign again
        leader.receive(N2, beat(2, 0, 0, 0)).persistAll();
        leader.timeout();
        leader.timeout();
        assertThat(leader.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);
    }
}

package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.LogPosition;
import java.util.List;

/// Sends followers the entries that they lack (§5.3): from memory or, if older, from disk.
/// Followers that need entries removed by compaction get a snapshot (thesis §5.1).
///
/// A rejection names the last index that may match, and both sides skip whole terms, so a
/// divergence costs one round trip per term. A restarted follower has verified nothing against the
/// leader, and asks for a probe.
final class LogReplication {
    private final Replica replica;
    private final Log log;
    private final RaftConfig config;

    LogReplication(Replica replica) {
        this.replica = replica;
        this.log = replica.log();
        this.config = replica.config();
    }

    void flush(Moment now, Leader leader, Effects out) {
        List<Progress> followers = leader.followers();
        for (int i = 0; i < followers.size(); i++) {
            replicate(now, leader, followers.get(i), out);
        }
    }

    private void replicate(Moment now, Leader leader, Progress follower, Effects out) {
        int messageBytes = config.limits().messageBytes();
        if (follower.takePoll()) {
            if (follower.firstInFlight() <= log.compacted().index()) {
                follower.needsSnapshot();
            } else {
                append(leader, follower, follower.lastInFlight(), List.of(), out);
            }
        }
        while (follower.maySend(log.lastIndex())) {
            long next = follower.nextIndex();
            if (next <= log.compacted().index()) {
                follower.needsSnapshot();
            } else if (next > log.lastIndex()) {
                send(now, leader, follower, List.of(), out);
            } else if (next >= log.cachedFrom()) {
                List<Entry> entries = log.slice(next, log.lastIndex(), messageBytes);
                send(now, leader, follower, entries, out);
            } else {
                follower.readingLog(true);
                out.emit(new RaftEffect.ReadLog(follower.id(), next, messageBytes));
            }
        }
        if (wantsSnapshot(now, follower)) {
            offer(now, leader, follower, /* again= */ false, out);
        }
    }

    /// Whether the follower needs compacted entries, or its state machine has stopped.
    private static boolean wantsSnapshot(Moment now, Progress follower) {
        return follower.waitsForSnapshot() || follower.snapshotNeededFrom(now.nanos()) > 0;
    }

    void logRead(Moment now, Leader leader, Progress follower, List<Entry> entries, Effects out) {
        follower.readingLog(false);
        if (!entries.isEmpty()
                && entries.getFirst().index() == follower.nextIndex()
                && follower.nextIndex() > log.compacted().index()
                && entries.getLast().index() <= log.lastIndex()
                && follower.maySend(log.lastIndex())) {
            send(now, leader, follower, entries, out);
        }
    }

    private void send(
            Moment now, Leader leader, Progress follower, List<Entry> entries, Effects out) {
        long previous = follower.nextIndex() - 1;
        int bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        append(leader, follower, previous, entries, out);
        follower.sent(previous + entries.size(), bytes, now.nanos());
    }

    private void append(
            Leader leader, Progress follower, long previous, List<Entry> entries, Effects out) {
        out.emit(
                new Send(
                        follower.peer(),
                        new AppendRequest(
                                replica.term(),
                                new LogPosition(log.termAt(previous), previous),
                                entries,
                                replica.commitIndex(),
                                leader.lease().round(),
                                replica.compactableIndex())));
    }

    // ---- snapshots -----------------------------------------------------------------------------

    /// Offers the available snapshot, or starts a new one. The snapshot must reach the beginning of
    /// the log, to leave no gap, and must not be older than the state that the follower's state
    /// machine had.
    ///
    /// No snapshot is taken for a follower that is away: the log is not kept for it, so the
    /// snapshot would be outdated when the follower returns, and so would the next one. Each would
    /// cost a copy of the whole state.
    ///
    /// @param again whether to repeat an offer of the same snapshot
    void offer(Moment now, Leader leader, Progress follower, boolean again, Effects out) {
        SnapshotMeta snapshot = leader.snapshot();
        long least = Math.max(log.compacted().index(), follower.snapshotNeededFrom(now.nanos()));
        if (snapshot != null && snapshot.index() < least) {
            leader.snapshot(null);
            out.emit(new RaftEffect.ReleaseSnapshot());
            snapshot = null;
        }
        if (snapshot == null) {
            if (mayTake(leader, least)
                    && follower.answersWithin(replica.electionTimer().awayNanos(), now.nanos())) {
                leader.takingSnapshot(true);
                leader.snapshotIndexMin(replica.applier().appliedIndex());
                out.emit(new RaftEffect.TakeSnapshot());
            }
        } else if (again || follower.offeredIndex() != snapshot.index()) {
            follower.offered(snapshot.index());
            out.emit(
                    new Send(
                            follower.peer(),
                            new RaftMessage.SnapshotOffer(
                                    replica.term(), snapshot, leader.lease().round())));
        }
    }

    private boolean mayTake(Leader leader, long least) {
        return !leader.takingSnapshot()
                && !leader.pausesSnapshots()
                && !replica.applyFailed()
                && replica.applier().appliedIndex() >= least
                && replica.applier().isOpen()
                && replica.applier().appliedIndex() > 0;
    }

    /// Handles a snapshot that was taken: adds the configuration in force at its position (rule
    /// R4).
    void taken(Leader leader, RaftInput.SnapshotTaken taken, Effects out) {
        LogPosition position = taken.position();
        if (position.index() < log.compacted().index()
                || position.index() > replica.applier().appliedIndex()
                || log.termAt(position.index()) != position.term()) {
            leader.snapshot(null);
            out.emit(new RaftEffect.ReleaseSnapshot());
            return;
        }
        leader.snapshot(
                new SnapshotMeta(
                        position,
                        taken.stampMicros(),
                        replica.configurations().at(position.index()),
                        taken.sizeBytes(),
                        taken.sha256()));
    }

    /// Called at every heartbeat: repeats offers, and releases a snapshot that no follower needs.
    /// One that is away gets a newer one when it returns: the log is not kept for it, so it would
    /// fetch this one in vain.
    void beat(Moment now, Leader leader, Effects out) {
        leader.resumeSnapshots();
        boolean needed = false;
        for (Progress follower : leader.followers()) {
            if (wantsSnapshot(now, follower)
                    && follower.answersWithin(replica.electionTimer().awayNanos(), now.nanos())) {
                needed = true;
                offer(now, leader, follower, /* again= */ true, out);
            }
        }
        if (!needed && leader.snapshot() != null) {
            leader.snapshot(null);
            out.emit(new RaftEffect.ReleaseSnapshot());
        }
    }
}

package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import java.util.List;

/// The follower's part of replication (§5.3) and of reads (thesis §6.4, end).
final class FollowerProtocol {
    /// If the state machine has stopped, the log may grow to this multiple of the retained entries.
    /// Then the follower accepts no more, and needs a snapshot (rule R9).
    static final int STOPPED_FACTOR = 4;

    /// Entries stamped far ahead are refused for this many election timeouts, by whichever leader.
    private static final int REFUSAL_TIMEOUTS = 20;

    /// Committed entries are applied once they are so many, or so large.
    private static final int APPLY_ENTRIES = 64;

    private static final int APPLY_BYTES = 64 << 10;

    private final Replica replica;
    private final SnapshotInstaller installer;
    private final Log log;
    private final Persistence persistence;
    private boolean refusing;
    private long refusingSinceNanos;

    FollowerProtocol(Replica replica, SnapshotInstaller installer) {
        this.replica = replica;
        this.installer = installer;
        this.log = replica.log();
        this.persistence = replica.persistence();
    }

    void append(Moment now, Member from, AppendRequest request, Effects out) {
        if (request.term() < replica.term()) {
            persistence.sendAfterSync(from, new HeartbeatReply(replica.term(), 0));
            return;
        }
        if (!wellFormed(request)) {
            return;
        }
        Follower follower = replica.follow(now, from, out);
        follower.leaderCommit(request.commitIndex());
        if (replica.installing()) {
            return; // the snapshot will replace the log, so its current end is irrelevant
        }
        LogPosition previous = request.previous();
        List<Entry> entries = request.entries();
        if (previous.index() < log.compacted().index()) {
            // Entries removed by compaction were committed, so every leader's log contains them. A
            // new leader may still probe far before the end of this log.
            long known = Math.min(log.compacted().index() - previous.index(), entries.size());
            entries = entries.subList((int) known, entries.size());
            previous = log.compacted();
        }
        if (!log.contains(previous)) {
            reject(from, previous, request.round());
            return;
        }
        if (takesNothing(request)) {
            return; // the leader will send them again
        }
        long taken = merge(now, request, previous.index(), entries);
        follower.verified(taken, request.round());
        replica.commitTo(Math.min(follower.leaderCommit(), follower.verifiedIndex()));
        replica.compactableTo(request.compactableIndex());
    }

    /// Whether to ignore entries, because the disk is too slow (rule R10) or the state machine has
    /// stopped (rule R9).
    private boolean takesNothing(AppendRequest request) {
        RaftConfig.Limits limits = replica.limits();
        long waiting = log.lastIndex() - replica.applier().durablyApplied();
        // a restarted leader can apply entries, and so take the snapshot, only after a commit in
        // its term
        boolean isNeeded =
                request.commitIndex() <= log.lastIndex()
                        && log.termAt(replica.commitIndex()) < replica.term();
        return persistence.unwrittenBytes() > limits.inflightBytes()
                || (replica.applyFailed()
                        && !isNeeded
                        && waiting > (long) STOPPED_FACTOR * limits.retainEntries());
    }

    /// Whether the entries are a valid part of a leader's log.
    private static boolean wellFormed(AppendRequest request) {
        long index = request.previous().index();
        long entryTerm = request.previous().term();
        for (Entry entry : request.entries()) {
            if (entry.index() != ++index
                    || entry.term() < entryTerm
                    || entry.term() > request.term()) {
                return false;
            }
            entryTerm = entry.term();
            if (entry.kind() == Entry.Kind.CONFIGURATION) {
                try {
                    Configuration.decode(entry.payload());
                } catch (IllegalArgumentException _) {
                    return false;
                }
            }
        }
        return true;
    }

    private void reject(Member from, LogPosition previous, long round) {
        long hint = log.lastNotAfterTerm(previous.index(), previous.term());
        persistence.sendAfterSync(
                from,
                new AppendRejected(
                        replica.term(), previous.index(), log.termAt(hint), hint, round));
    }

    /// Rules 3 and 4 of AppendEntries: removes entries that differ from the leader's and appends
    /// missing ones, up to an entry stamped by a clock that is far ahead.
    ///
    /// @return the index up to which the log agrees with the leader's
    private long merge(Moment now, AppendRequest request, long previousIndex, List<Entry> entries) {
        long index = previousIndex;
        for (Entry entry : entries) {
            boolean follows = entry.index() > log.lastIndex();
            boolean differs = !follows && log.termAt(entry.index()) != entry.term();
            if ((follows || differs) && entry.index() > request.commitIndex()) {
                boolean ahead = isAhead(now, entry, previousIndex, entries);
                if (ahead && refuses(now)) {
                    return index;
                }
                refusing &= ahead;
            }
            index = entry.index();
            if (follows) {
                replica.append(entry);
            } else if (differs) {
                if (entry.index() <= replica.commitIndex()) {
                    throw new InvariantBroken(
                            entry.position() + " would replace a committed entry");
                }
                replica.truncateFrom(entry.index());
                replica.append(entry);
            } else if (!log.mayHold(entry)) {
                throw new InvariantBroken("there are two entries " + entry.position());
            }
        }
        return index;
    }

    /// Whether the entry's stamp is ahead of this replica's clock by more than clocks may differ
    /// (rule R14). Not if it is just 1 µs after the previous stamp: then log time was ahead before,
    /// and this entry does not advance it further.
    private boolean isAhead(Moment now, Entry entry, long previousIndex, List<Entry> entries) {
        long limit = replica.logMicros(now) + RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX;
        if (entry.stampMicros() <= limit
                || entry.stampMicros() == replica.config().givenStamps().of(entry)) {
            return false;
        }
        int position = Math.toIntExact(entry.index() - previousIndex) - 1;
        long before =
                position > 0
                        ? entries.get(position - 1).stampMicros()
                        : log.stampMicrosAt(previousIndex);
        return entry.stampMicros() != before + 1;
    }

    /// Whether to refuse an entry that is stamped far ahead. After a while such entries are
    /// accepted, for the case that no possible leader has a log without them: a leader's clock is
    /// confirmed by most other nodes, so most clocks were ahead at that time.
    private boolean refuses(Moment now) {
        if (!refusing) {
            refusing = true;
            refusingSinceNanos = now.nanos();
        }
        long timeoutNanos = REFUSAL_TIMEOUTS * replica.electionTimer().electionNanos();
        return !replica.clockIsKnown() || now.nanos() - refusingSinceNanos < timeoutNanos;
    }

    void heartbeat(Moment now, Member from, Heartbeat beat, Effects out) {
        if (beat.term() < replica.term()) {
            persistence.sendAfterSync(from, new HeartbeatReply(replica.term(), 0));
            return;
        }
        if (beat.leaseNanos() > ElectionTimer.LEASE_NANOS_MAX) {
            return;
        }
        Follower follower = replica.follow(now, from, out);
        replica.promise(now.nanos(), beat.leaseNanos());
        // at most up to the verified index: a heartbeat may overtake the append that truncates (R2)
        replica.commitTo(Math.min(beat.commitIndex(), follower.verifiedIndex()));
        follower.due(beat.commitIndex());
        follower.leaderCommit(beat.commitIndex());
        replica.sampleApply(now);
        if (follower.unansweredNanos(now.nanos()) >= replica.electionTimer().electionNanos()) {
            follower.failReads(out); // the request or its reply was lost
        }
        replica.compactableTo(beat.compactableIndex());
        replica.compact(out);
        if (replica.commitIndex() < beat.commitIndex()
                && follower.nothingVerified()
                && !replica.installing()) {
            askForProbe(from, beat.round());
        }
        persistence.sendAfterSync(from, new HeartbeatReply(replica.term(), beat.round()));
        long snapshotFrom = installer.snapshotNeededFrom(now);
        if (snapshotFrom > 0
                || replica.lacksRoom()
                || (replica.stalls().isSlow() && !replica.installing())) {
            boolean takesEntries = !replica.installing();
            persistence.sendAfterSync(
                    from,
                    new FollowerStatus(
                            replica.term(), snapshotFrom, takesEntries, replica.lacksRoom()));
        }
    }

    /// Asks the leader to probe this replica's log. After a restart, this replica no longer knows
    /// which part matches the leader's. The leader has the earlier acknowledgement and would not
    /// send an append if there is nothing new.
    private void askForProbe(Member leader, long round) {
        LogPosition last = log.last();
        persistence.sendAfterSync(
                leader,
                new AppendRejected(
                        replica.term(), last.index() + 1, last.term(), last.index(), round));
    }

    /// Replies to the current leader, which looks for a successor.
    void reportApplied(Member from) {
        if (replica.role() instanceof Follower follower
                && from.equals(follower.leader())
                && replica.mayCampaign()) {
            persistence.sendAfterSync(
                    from,
                    new RaftMessage.AppliedReply(replica.term(), replica.applier().appliedIndex()));
        }
    }

    /// See [Raft#isBehind].
    boolean isBehind(Follower follower) {
        return follower.needsSnapshot()
                || (follower.nothingVerified() && replica.commitIndex() < follower.leaderCommit())
                || follower.leaderCommit() - replica.applier().appliedIndex()
                        > PreferredLeader.LAG_MAX;
    }

    /// Whether the entries that could be applied are few, and no heartbeat has committed them.
    boolean defersApply(Follower follower) {
        long applied = replica.applier().appliedIndex();
        return applied >= follower.dueIndex()
                && replica.commitIndex() - applied < APPLY_ENTRIES
                && log.bytesAfter(applied) < APPLY_BYTES;
    }

    /// Acknowledges entries to the leader, up to the last one that is both verified and durable
    /// (rule R1).
    void acknowledge(Follower follower, Effects out) {
        Member leader = follower.leader();
        if (!follower.ackOwed()
                || leader == null
                || replica.installing()
                || !persistence.hardStateIsDurable()) {
            return;
        }
        long match = Math.min(follower.verifiedIndex(), persistence.durableIndex());
        if (match == follower.verifiedIndex()) {
            follower.acked();
        } else if (match <= follower.ackedIndex()) {
            return; // nothing new is durable; called again when the write completes
        }
        follower.ackedIndex(match);
        out.emit(new Send(leader, new AppendAccepted(replica.term(), match, follower.ackRound())));
    }

    /// Handles the current leader's message that entries which this replica acknowledged are
    /// missing (rule R7).
    void dataLost(Member from, RaftMessage.DataLost message, Effects out) {
        if (message.term() == replica.term() && replica.role() instanceof Follower) {
            out.emit(
                    new RaftEffect.DataLost(
                            ("it acknowledged entry %d in term %d, but its leader %s has found"
                                            + " that it no longer has it")
                                    .formatted(message.matchIndex(), message.term(), from.node())));
        }
    }

    // ---- reads ---------------------------------------------------------------------------------

    /// Asks the leader for the index that a read must have applied.
    ///
    /// @return false if there is no leader
    boolean askReadIndex(Follower follower, long requestId, boolean lease) {
        Member leader = follower.leader();
        if (leader == null || replica.installing()) {
            return false;
        }
        follower.asked(requestId);
        persistence.sendAfterSync(leader, new ReadIndexRequest(replica.term(), requestId, lease));
        return true;
    }

    /// Completes a read with the index from the current leader. That is a commit index, so the read
    /// need not wait for a heartbeat.
    void readIndex(Member from, ReadIndexReply reply, Effects out) {
        if (reply.term() == replica.term()
                && replica.role() instanceof Follower follower
                && from.equals(follower.leader())
                && follower.answered(reply.key())) {
            follower.leaderCommit(reply.index());
            follower.due(reply.index());
            replica.commitTo(Math.min(reply.index(), follower.verifiedIndex()));
            out.emit(new RaftEffect.ReadReady(reply.key(), reply.index(), /* lease= */ false));
        }
    }
}

package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Bytes;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leader's part of replication (§5.3, §5.4.2) and of reads (thesis §6.4).
final class LeaderProtocol {
    private final Replica replica;
    private final Log log;
    private final RaftConfig config;
    private final LogReplication replication;
    private final HeartbeatRounds heartbeats;
    private final MembershipChanges membership;

    LeaderProtocol(Replica replica) {
        this.replica = replica;
        this.log = replica.log();
        this.config = replica.config();
        this.replication = new LogReplication(replica);
        this.heartbeats = new HeartbeatRounds(replica, replication);
        this.membership = new MembershipChanges(replica, this, heartbeats);
    }

    HeartbeatRounds heartbeats() {
        return heartbeats;
    }

    MembershipChanges membership() {
        return membership;
    }

    /// Becomes leader and appends an entry of the new term, which commits the ones before it
    /// (§5.4.2, §8).
    void becomeLeader(Moment now) {
        long leaseNanos = config.timing().lease().toNanos();
        Leader leader = new Leader(replica.configuration(), log.lastIndex() + 1, now, leaseNanos);
        replica.become(leader);
        configure(leader, now);
        replica.electionTimer().wakeAt(now.nanos());
        append(now, Entry.Kind.NOOP, Bytes.EMPTY);
    }

    /// Adopts the configuration in force.
    void configure(Leader leader, Moment now) {
        leader.configure(
                replica.configuration(),
                replica.self(),
                replica.limits(),
                log.lastIndex(),
                now.nanos());
    }

    // ---- clients -------------------------------------------------------------------------------

    void propose(Moment now, Leader leader, RaftInput.Propose propose, Effects out) {
        long requestId = propose.requestId();
        if (leader.handover() != null) {
            out.emit(new Rejected(requestId, Reason.NOT_LEADER, config.self()));
        } else if (!propose.isContinuation()
                && log.bytesAfter(replica.commitIndex()) > replica.limits().uncommittedBytes()) {
            out.emit(new Rejected(requestId, Reason.OVERLOADED, config.self()));
        } else {
            long index = append(now, propose.kind(), propose.command(), propose.afterMicros());
            out.emit(new RaftEffect.Proposed(requestId, replica.term(), index));
        }
    }

    void tick(Moment now, Bytes payload) {
        append(now, Entry.Kind.TICK, payload);
    }

    long append(Moment now, Entry.Kind kind, Bytes payload) {
        return append(now, kind, payload, 0);
    }

    private long append(Moment now, Entry.Kind kind, Bytes payload, long afterMicros) {
        long index = log.lastIndex() + 1;
        long stampMicros = Math.max(replica.nextStampMicros(now), afterMicros + 1);
        replica.append(new Entry(replica.term(), index, stampMicros, kind, payload));
        return index;
    }

    // ---- reads ---------------------------------------------------------------------------------

    /// Handles a read of this node or of a follower.
    ///
    /// @param lease whether the lease suffices as confirmation
    void read(Moment now, Leader leader, Reads.PendingRead read, boolean lease, Effects out) {
        if (lease && holdsLease(leader, now)) {
            Reads.ready(replica.term(), read, replica.commitIndex(), /* lease= */ true, out);
        } else {
            leader.reads().add(read);
        }
    }

    /// Whether reads may be answered without a confirmation round (rule R11). The first entry of
    /// the term must be applied, because the commit index could still be an earlier leader's
    /// before.
    boolean holdsLease(Leader leader, Moment now) {
        return replica.applier().appliedIndex() >= leader.firstIndex() && leader.holdsLease(now);
    }

    /// A request in this term confirms the leader for the read that it is for, which began earlier.
    /// If the two replicas are a quorum, no round is needed (rule R11).
    void readIndex(Moment now, Member from, ReadIndexRequest request, Effects out) {
        if (request.term() != replica.term() || !(replica.role() instanceof Leader leader)) {
            return;
        }
        Reads.PendingRead read = new Reads.PendingRead(request.key(), from);
        Progress asker = leader.follower(from.replica());
        boolean isConfirmed =
                asker != null
                        && !asker.hasLost()
                        && leader.isQuorum(asker::equals, /* withLeader= */ true);
        if (isConfirmed && replica.commitIndex() >= leader.firstIndex()) {
            Reads.ready(replica.term(), read, replica.commitIndex(), /* lease= */ false, out);
        } else {
            read(now, leader, read, request.lease(), out);
        }
    }

    /// See [RaftInput.AnnounceCommit].
    void announceCommit(Moment now, Effects out) {
        if (replica.role() instanceof Leader leader
                && leader.commitIndexSent() < replica.commitIndex()) {
            heartbeats.startRound(now, leader, out);
        }
    }

    // ---- answers -------------------------------------------------------------------------------

    void accepted(Moment now, Member from, AppendAccepted reply, Effects out) {
        Progress follower = heard(now, from, reply.term(), reply.round(), out);
        if (follower != null) {
            if (reply.matchIndex() > log.lastIndex()) {
                throw new InvariantBroken(
                        from
                                + " acknowledged index "
                                + reply.matchIndex()
                                + ", which is past the end of this log");
            }
            follower.accepted(
                    reply.matchIndex(), latestRound(), log.compacted().index(), now.nanos());
        }
    }

    void rejected(Moment now, Member from, AppendRejected reply, Effects out) {
        if (reportLoss(from, reply, out)) {
            return;
        }
        Progress follower = heard(now, from, reply.term(), reply.round(), out);
        if (follower != null && follower.concerns(reply.rejectedIndex())) {
            long match = log.lastNotAfterTerm(reply.hintIndex(), reply.hintTerm());
            follower.probeFrom(Math.min(match, reply.rejectedIndex() - 1) + 1);
        }
    }

    /// Informs a follower that it has lost entries that it had acknowledged (rule R7); repeated
    /// whenever a message shows it. Its later answers are ignored, because it may have lost a vote
    /// as well.
    private boolean reportLoss(Member from, AppendRejected reply, Effects out) {
        if (!(replica.role() instanceof Leader leader) || reply.term() != replica.term()) {
            return false;
        }
        Progress follower = leader.follower(from.replica());
        if (follower == null || !follower.provesLoss(reply)) {
            return false;
        }
        out.emit(
                new RaftEffect.Send(
                        from, new RaftMessage.DataLost(replica.term(), follower.markLost())));
        return true;
    }

    private long latestRound() {
        return replica.role() instanceof Leader leader ? leader.lease().round() : 0;
    }

    /// Handles the answer to a heartbeat, which confirms the lease.
    void beatAnswered(Moment now, Member from, HeartbeatReply reply, Effects out) {
        Progress follower = heard(now, from, reply.term(), reply.round(), out);
        if (follower != null && replica.role() instanceof Leader leader) {
            follower.promised(leader.lease().sentNanos(reply.round()));
            if (replica.configuration().isVoter(follower.id())) {
                leader.answered(follower, reply.round());
            }
        }
    }

    /// Handles a follower's report that it needs a snapshot or is short of disk space.
    void followerStatus(Moment now, Member from, FollowerStatus report, Effects out) {
        Progress follower = heard(now, from, report.term(), /* round= */ 0, out);
        if (follower != null) {
            follower.reported(report, now.nanos() + replica.electionTimer().electionNanos());
            if (!report.takesEntries() && !follower.waitsForSnapshot()) {
                follower.needsSnapshot();
            }
            if (!report.takesEntries() && report.snapshotFrom() <= log.lastIndex()) {
                // The follower could not restore a snapshot up to there, so these entries are
                // committed. It acknowledges none before it has another snapshot, for which they
                // must be applied here.
                replica.commitTo(report.snapshotFrom());
            }
            if (report.snapshotFrom() == log.lastIndex() + 1) {
                // no entry was logged since, so a newer snapshot would end too early
                append(now, Entry.Kind.NOOP, Bytes.EMPTY);
            }
        }
    }

    void applied(Moment now, Member from, RaftMessage.AppliedReply reply, Effects out) {
        Progress follower = heard(now, from, reply.term(), /* round= */ 0, out);
        if (follower != null) {
            follower.appliedIndex(reply.appliedIndex());
        }
    }

    /// Records an answer in the current term: its sender accepted this leader when it sent it.
    private @Nullable Progress heard(
            Moment now, Member from, long replyTerm, long round, Effects out) {
        if (!(replica.role() instanceof Leader leader) || replyTerm != replica.term()) {
            return null;
        }
        Progress follower = leader.follower(from.replica());
        if (follower == null || follower.hasLost()) {
            return null;
        }
        follower.heard(now.nanos(), round);
        if (leader.reads().awaitsRound()) {
            leader.reads().release(replica.term(), leader.confirmedRound(), out);
        }
        return follower;
    }

    /// Sends a slow follower entries that were read from disk.
    void logRead(Moment now, Leader leader, ReplicaId peer, List<Entry> entries, Effects out) {
        Progress follower = leader.follower(peer);
        if (follower != null) {
            replication.logRead(now, leader, follower, entries, out);
        }
    }

    /// Offers a follower the snapshot that was taken.
    void snapshotTaken(Leader leader, RaftInput.SnapshotTaken taken, Effects out) {
        replication.taken(leader, taken, out);
    }

    /// Sends heartbeats, and stops replicating to removed followers that have learnt of their
    /// removal.
    void beat(Moment now, Leader leader, Effects out) {
        membership.dismiss(now, leader);
        replica.sampleApply(now);
        if (replica.stalls().isDiskStalled()
                && leader.handover() == null
                && replica.persistence().durableIndex() == log.lastIndex()) {
            // an idle group has no entry with which a successor could show that its disk works
            append(now, Entry.Kind.NOOP, Bytes.EMPTY);
        }
        if (leader.probe().beat(replica, leader)) {
            append(now, Entry.Kind.NOOP, Bytes.EMPTY);
        }
        heartbeats.beat(now, leader, out);
    }

    // ---- the end of a turn ---------------------------------------------------------------------

    /// Advances the commit index, confirms reads, continues a membership change, and sends
    /// followers the entries that they lack.
    void flush(Moment now, Leader leader, Effects out) {
        advanceCommit(leader);
        if (!membership.proceed(now, leader, out)) {
            return; // this replica no longer leads
        }
        if (leader.reads().needRound() && replica.commitIndex() >= leader.firstIndex()) {
            heartbeats.startReadRound(now, leader, out);
            leader.reads().started(leader.lease().round(), replica.commitIndex());
            leader.reads().release(replica.term(), leader.confirmedRound(), out);
        }
        replication.flush(now, leader, out);
        Handover handover = leader.handover();
        if (handover != null && handover.mustAsk(log.lastIndex())) {
            // The follower's vote may wait for an fsync in progress. A stalled leader gains nothing
            // by continuing, so it allows the longest time.
            long longestNanos = replica.electionTimer().electionNanos();
            handover.awaitCampaign(
                    now.nanos(),
                    replica.stalls().isApplyStalled()
                            ? longestNanos
                            : Math.min(longestNanos, 2 * handover.follower().paceNanos()));
            leader.lease().end();
            out.emit(
                    new RaftEffect.Send(
                            handover.follower().peer(),
                            new RaftMessage.TimeoutNow(replica.term())));
        }
    }

    /// Commits entries that a quorum has, but only up to an entry of the current term (§5.4.2).
    private void advanceCommit(Leader leader) {
        long index = leader.quorumIndex(replica.persistence().durableIndex());
        if (index >= leader.firstIndex()) {
            replica.commitTo(index);
        }
    }
}

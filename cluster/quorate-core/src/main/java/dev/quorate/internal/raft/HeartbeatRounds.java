package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The leader's work at every heartbeat: sends heartbeats, checks whether a quorum still answers,
/// and hands over leadership if another replica should lead.
///
/// The quorum check counts heartbeats without a reply, not elapsed time, because the leader's own
/// process may have paused. The successor is a voter that responds, has a correct clock, reports no
/// problem and has the longest log. If all disks are short of space, the leader stays, serves reads
/// and refuses writes.
///
/// Heartbeats also carry the index up to which logs may be compacted. Entries after a snapshot that
/// a follower is fetching, or has just installed, are kept.
final class HeartbeatRounds {
    /// A leader steps down after so many election timeouts without a quorum. Another one may have
    /// been elected before, which is safe. If there is none, because the followers are only slow, a
    /// new election would take longer than their answers.
    private static final int SILENT_CHECKS_MAX = 3;

    /// Limits the wait of a leader whose entries seem to be refused.
    private static final int BLOCKED_CHECKS_MAX = 12;

    /// The log is kept this many times longer for a follower that answers than for a silent one.
    private static final int ACTIVE_FACTOR = 4;

    /// None is left out before the log has grown in so many consecutive intervals: followers would
    /// learn later that a single write is committed.
    private static final int BUSY_BEATS = 4;

    /// Only heartbeats make followers compact their logs and report their state.
    private static final int SKIPPED_BEATS_MAX = 4;

    /// Rounds count as frequent while the last confirmed one is younger than this.
    private static final long BUSY_NANOS = 20_000_000;

    private final Replica replica;
    private final Log log;
    private final RaftConfig config;
    private final LogReplication replication;
    private final PreferredLeader preferredLeader;
    private int blockedChecks;
    private int refusedTerms;

    HeartbeatRounds(Replica replica, LogReplication replication) {
        this.replica = replica;
        this.log = replica.log();
        this.config = replica.config();
        this.replication = replication;
        this.preferredLeader = new PreferredLeader(replica.electionTimer().electionNanos());
    }

    /// Schedules heartbeats at multiples of the interval, so that all groups of a node send them in
    /// the same turn and they share a buffer.
    void beat(Moment now, Leader leader, Effects out) {
        long interval = config.timing().heartbeat().toNanos();
        ElectionTimer electionTimer = replica.electionTimer();
        electionTimer.wakeAt(now.nanos() - Math.floorMod(now.nanos(), interval) + interval);
        long checkNanos = electionTimer.electionNanos();
        // not the time alone: after a pause of this process, answers wait in its sockets
        boolean askedOften = leader.countBeat() * interval >= checkNanos;
        if (askedOften && now.nanos() - leader.quorumCheckNanos() >= checkNanos) {
            long since = leader.lease().sinceElection(leader.quorumCheckNanos());
            boolean isHeard = leader.heardFromQuorumNanos(now.nanos()) >= since;
            if (leader.countSilentChecks(isHeard) >= SILENT_CHECKS_MAX) {
                // no quorum answers: another replica may lead by now
                replica.enterTerm(now, replica.term(), null, out);
                return;
            }
            if (seemsRefused(now, leader)) {
                replica.deferElection();
                replica.enterTerm(now, replica.term(), null, out);
                return;
            }
            leader.quorumChecked(now.nanos(), replica.commitIndex());
        }
        replica.compactableTo(compactableIndex(now, leader));
        // followers answer only once the entries are durable, and their disks may be as slow as
        // this one
        long answerNanos = electionTimer.electionNanos() + replica.persistence().paceNanos();
        for (Progress follower : leader.followers()) {
            follower.tick(now.nanos(), answerNanos);
            follower.measure(log.lastIndex());
        }
        if (needsHeartbeats(now, leader, interval)) {
            startRound(now, leader, out);
        } else {
            startRound(now, leader, List.of(), out);
        }
        replication.beat(now, leader, out);
        replica.compact(out);
        handOver(now, leader, interval, out);
    }

    /// Whether followers seem to refuse entries that a clock which was ahead has stamped, and
    /// everything after them. They may only be slow while this clock is behind, so a leader that is
    /// elected again waits one quorum check longer each time.
    private boolean seemsRefused(Moment now, Leader leader) {
        long limit = replica.logMicros(now) + RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX;
        if (log.lastStampMicros() <= limit) {
            refusedTerms = 0;
        }
        boolean isBlocked =
                leader.committedNothingSinceCheck(replica.commitIndex())
                        && log.isStampedBeyond(limit, replica.commitIndex());
        blockedChecks = isBlocked ? blockedChecks + 1 : 0;
        if (blockedChecks <= refusedTerms) {
            return false;
        }
        blockedChecks = 0;
        refusedTerms = Math.min(refusedTerms + 1, BLOCKED_CHECKS_MAX);
        return true;
    }

    /// Whether heartbeats are due. While all followers accept appends, these show that the leader
    /// is alive and carry its commit index, so that most heartbeats are left out.
    private boolean needsHeartbeats(Moment now, Leader leader, long interval) {
        boolean isBusy = leader.countBusyBeats(log.lastIndex()) >= BUSY_BEATS;
        boolean isNeeded =
                leader.takeLeaseUsed()
                        || !isBusy
                        || leader.countSkippedBeat() > SKIPPED_BEATS_MAX
                        || !leader.reads().isEmpty()
                        || leader.handover() != null;
        for (Progress follower : leader.followers()) {
            isNeeded |=
                    !follower.isFit(now.nanos())
                            || !follower.hasAcceptedSince(now.nanos() - interval / 2);
        }
        return isNeeded;
    }

    /// Starts a round of heartbeats. Answers confirm the leadership from now on, for reads and for
    /// the lease.
    void startRound(Moment now, Leader leader, Effects out) {
        startRound(now, leader, leader.followers(), out);
        leader.fullRound(leader.lease().round(), replica.commitIndex());
    }

    /// Starts a round for the waiting reads. While rounds follow each other closely, only as many
    /// followers are asked as a quorum needs. If one of them fails, a later round reaches the
    /// others.
    void startReadRound(Moment now, Leader leader, Effects out) {
        LeaderLease lease = leader.lease();
        long sinceNanos = lease.sentNanos(Math.min(leader.confirmedRound(), lease.round()));
        // reads and subscribers on any follower may wait for a new commit index
        boolean isBusy =
                sinceNanos >= 0
                        && lease.sinceElection(now.nanos()) - sinceNanos < BUSY_NANOS
                        && leader.commitIndexSent() == replica.commitIndex();
        List<Progress> fastest = isBusy ? fastestQuorum(leader) : List.of();
        if (fastest.isEmpty()) {
            startRound(now, leader, out);
        } else {
            startRound(now, leader, fastest, out);
        }
    }

    /// The voters that have first answered a round that went to all, and that are a quorum with
    /// this one; empty if they are not known yet.
    private List<Progress> fastestQuorum(Leader leader) {
        int needed = replica.configuration().voters().size() / 2;
        List<Progress> first = leader.firstToAnswer();
        return !leader.isSettled() || first.size() < needed ? List.of() : first.subList(0, needed);
    }

    private void startRound(Moment now, Leader leader, List<Progress> asked, Effects out) {
        leader.lease().checkClocks(now);
        leader.lease().startRound(now.nanos());
        Heartbeat beat =
                new Heartbeat(
                        replica.term(),
                        replica.commitIndex(),
                        leader.lease().round(),
                        replica.compactableIndex(),
                        config.timing().lease().toNanos());
        for (Progress follower : asked) {
            out.emit(new Send(follower.peer(), beat));
        }
    }

    /// The index up to which the log can be compacted: every follower has these entries, or must
    /// fetch a snapshot.
    private long compactableIndex(Moment now, Leader leader) {
        long least = replica.persistence().durableIndex();
        long retained = replica.limits().retainEntries();
        for (Progress follower : leader.followers()) {
            boolean silent =
                    now.nanos() - follower.heardNanos() > replica.electionTimer().awayNanos();
            long kept = silent ? retained : retained * ACTIVE_FACTOR;
            long needs =
                    follower.waitsForSnapshot() ? follower.offeredIndex() : follower.matchIndex();
            least = Math.min(least, Math.max(needs, log.lastIndex() - kept));
            if (!silent && follower.waitsForSnapshot()) {
                least = Math.min(least, snapshotIndex(leader));
            }
            if (!silent && follower.followsSnapshot()) {
                // entries logged during the snapshot's transfer may exceed what is kept for slow
                // followers; without them, the follower would need another snapshot each time
                least = Math.min(least, follower.matchIndex());
            }
        }
        return least;
    }

    /// End of the snapshot that is offered or being taken. The log after it must be kept, or the
    /// follower could not continue after installing it and would need another one.
    private static long snapshotIndex(Leader leader) {
        SnapshotMeta snapshot = leader.snapshot();
        if (snapshot != null) {
            return snapshot.index();
        }
        return leader.takingSnapshot() ? leader.snapshotIndexMin() : Long.MAX_VALUE;
    }

    // ---- handing over --------------------------------------------------------------------------

    /// Starts a hand-over (thesis §3.10).
    ///
    /// @param target the future leader; null for the most suitable follower
    void transfer(Moment now, Leader leader, @Nullable ReplicaId target, Effects out) {
        if (leader.handover() != null || replica.self().equals(target)) {
            return;
        }
        Progress successor = target == null ? fittest(now, leader) : leader.follower(target);
        if (successor == null || !replica.configuration().isVoter(successor.id())) {
            if (target != null) {
                out.emit(new RaftEffect.TransferEnded(target));
            }
            return;
        }
        begin(now, leader, successor);
    }

    void begin(Moment now, Leader leader, Progress successor) {
        begin(now, leader, successor, 0);
    }

    /// @param slowNanos further time for a slow successor to write the end of the log
    private void begin(Moment now, Leader leader, Progress successor, long slowNanos) {
        long deadline = now.nanos() + replica.electionTimer().electionNanos() + slowNanos;
        long writesNanos = 4 * replica.persistence().paceNanos();
        leader.handover(new Handover(successor, deadline, writesNanos));
    }

    /// The most suitable successor: the voter with the longest log among those that answered last.
    /// These criteria come first, in this order: it answers, its clock is right, it reports no
    /// impairment, and fewer hand-overs to it have failed.
    @Nullable Progress fittest(Moment now, Leader leader) {
        Progress best = null;
        for (Member voter : replica.configuration().voters()) {
            Progress candidate = leader.follower(voter.replica());
            if (candidate != null && (best == null || fitter(now, candidate, best))) {
                best = candidate;
            }
        }
        return best;
    }

    private boolean fitter(Moment now, Progress candidate, Progress best) {
        long heard = candidate.heardNanos() - best.heardNanos();
        boolean silent = isSilent(now, candidate);
        if (silent != isSilent(now, best)) {
            return !silent;
        }
        boolean off = replica.clockIsOff(candidate.peer().node());
        if (off != replica.clockIsOff(best.peer().node())) {
            return !off;
        }
        boolean fit = candidate.isFit(now.nanos());
        if (fit != best.isFit(now.nanos())) {
            return fit;
        }
        if (Math.abs(heard) > replica.electionTimer().electionNanos()) {
            return heard > 0;
        }
        return candidate.timesNotElected() == best.timesNotElected()
                ? candidate.matchIndex() > best.matchIndex()
                : candidate.timesNotElected() < best.timesNotElected();
    }

    private boolean isSilent(Moment now, Progress follower) {
        return now.nanos() - follower.heardNanos() > replica.electionTimer().electionNanos();
    }

    /// The replica that should lead instead, once it keeps up: the preferred one, or the most
    /// suitable one if this node's clock is off (rule R14) or its disk is short of space (rule R8).
    /// Null if there is none. If all are short of space, leadership stays.
    private @Nullable Progress betterLeader(Moment now, Leader leader) {
        if (replica.lacksRoom() || replica.clockIsOff(config.self().node())) {
            return ifSuitable(now, fittest(now, leader));
        }
        return replica.isPreferred() ? null : ifSuitable(now, leader.follower(replica.preferred()));
    }

    private @Nullable Progress ifSuitable(Moment now, @Nullable Progress follower) {
        return follower == null
                        || !follower.isFit(now.nanos())
                        || replica.clockIsOff(follower.peer().node())
                ? null
                : follower;
    }

    /// The follower that takes over from a stalled leader; null if the others would do no better.
    /// The hand-over needs no write of this node.
    private @Nullable Progress successorOfStalled(Moment now, Leader leader) {
        Progress best = fittest(now, leader);
        // a stalled state machine leaves the journal working, which then counts for the successor
        boolean ownJournalWorks = !replica.stalls().isDiskStalled();
        if (best == null
                || !isWorking(now, best)
                || !leader.isQuorum(one -> canStore(now, leader, one), ownJournalWorks)) {
            return null;
        }
        boolean isAhead =
                replica.stalls().isDiskStalled()
                        ? best.matchIndex() > replica.persistence().durableIndex()
                        : best.matchIndex() >= replica.commitIndex();
        return isAhead ? best : null;
    }

    /// Whether a follower would store a successor's entries. One that this leader cannot supply has
    /// no way to show that, so in the end its replies suffice.
    private boolean canStore(Moment now, Leader leader, Progress follower) {
        return isWorking(now, follower)
                || (leader.probe().isStuck()
                        && follower.waitsForLeader()
                        && !isSilent(now, follower));
    }

    /// The best voter that passes a test, for which it is asked how far it has applied the log;
    /// null if none does.
    private @Nullable Progress bestApplying(
            Moment now, Leader leader, Predicate<Progress> test, Effects out) {
        Progress best = null;
        for (Progress one : leader.followers()) {
            if (replica.configuration().isVoter(one.id()) && !isSilent(now, one)) {
                out.emit(new Send(one.peer(), new RaftMessage.AppliedRequest(replica.term())));
                boolean isBetter =
                        best == null
                                || (one.timesNotElected() == best.timesNotElected()
                                        ? fitter(now, one, best)
                                        : one.timesNotElected() < best.timesNotElected());
                best = isBetter && test.test(one) ? one : best;
            }
        }
        return best;
    }

    /// A follower with a slow disk or a wrong clock that is up to date. It accepts writes, which a
    /// leader without disk space does not.
    private @Nullable Progress impairedWithRoom(Moment now, Leader leader, Effects out) {
        Predicate<Progress> hasRoom =
                one ->
                        !isSilent(now, one)
                                && (one.isOnlySlow(now.nanos()) || one.isFit(now.nanos()));
        return leader.followers().stream().anyMatch(hasRoom)
                ? bestApplying(
                        now,
                        leader,
                        hasRoom.and(one -> one.appliedIndex() >= replica.commitIndex()),
                        out)
                : null;
    }

    private boolean isWorking(Moment now, Progress follower) {
        return follower.isFit(now.nanos())
                && follower.answersWithin(replica.electionTimer().electionNanos(), now.nanos());
    }

    private void handOver(Moment now, Leader leader, long interval, Effects out) {
        Handover handover = leader.handover();
        if (handover != null) {
            if (handover.isOver(now.nanos(), replica.electionTimer().electionNanos() / 2)) {
                leader.handover(null);
                handover.follower().wasNotElected();
                out.emit(new RaftEffect.TransferEnded(handover.follower().id()));
                replica.announceRole(); // requests that waited for the hand-over continue here
            }
            return;
        }
        SuccessorProbe probe = leader.probe();
        Progress proven =
                probe.isProbing() ? bestApplying(now, leader, probe::isProven, out) : null;
        if (proven != null) {
            begin(now, leader, proven, probe.finish());
            return;
        }
        Progress rescuer = replica.stalls().isStalled() ? successorOfStalled(now, leader) : null;
        if (rescuer != null) {
            begin(now, leader, rescuer);
            return;
        }
        if (replica.commitIndex() < leader.firstIndex()) {
            return;
        }
        if (replica.shouldNotLead()) {
            transfer(now, leader, null, out);
            return;
        }
        Progress better = betterLeader(now, leader);
        if (better == null && replica.lacksRoom()) {
            better = impairedWithRoom(now, leader, out);
        }
        boolean healthy =
                better != null
                        && replica.configuration().isVoter(better.id())
                        && !better.waitsForSnapshot()
                        && now.nanos() - better.heardNanos() <= 2 * interval
                        && log.lastIndex() - better.matchIndex() <= PreferredLeader.LAG_MAX;
        if (preferredLeader.beat(now.nanos(), replica.term(), replica.preferred(), healthy)
                && better != null) {
            begin(now, leader, better);
        }
    }
}

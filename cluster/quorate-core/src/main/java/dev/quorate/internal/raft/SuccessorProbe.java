package dev.quorate.internal.raft;

import dev.quorate.internal.raft.Role.Leader;

/// Finds out by experiment whether a follower could serve the group while its leader cannot (ADR
/// 74).
///
/// A leader that has applied its entries late for seconds appends empty *probes*, each after a
/// follower has applied the one before. An applied probe shows that a quorum of journals works, and
/// so does that follower's state machine. The follower is *proven* if it applies [#PROBES] of them
/// before the leader applies the first. This ratio holds for any working follower of a leader that
/// hangs, and never among replicas that are equally slow.
///
/// One instance serves one term. It counts heartbeats, so a pause of the process is no delay.
final class SuccessorProbe {
    static final int PROBES = 6;

    /// Quarters of the election timeout after which an entry that is not applied is late.
    private static final int LATE_QUARTERS = 10;

    /// Quarters of the election timeout for which all entries must be late before probes begin.
    private static final int STUCK_QUARTERS = 50;

    /// The entry that is being timed, and the time since it was the last one.
    private long timedIndex;

    private long timedNanos;

    /// The time since an entry was last applied in time.
    private long lateNanos;

    private boolean isStuck;
    private int probes;
    private long firstIndex;
    private long lastIndex;
    private long probingNanos;

    /// Called at every heartbeat.
    ///
    /// @return whether the caller must append a probe now
    boolean beat(Replica replica, Leader leader) {
        long intervalNanos = replica.config().timing().heartbeat().toNanos();
        time(replica, intervalNanos);
        long applied = replica.applier().appliedIndex();
        if (!isStuck || applied >= firstIndex) {
            probes = 0;
        }
        probingNanos = probes == 0 ? 0 : probingNanos + (probes < PROBES ? intervalNanos : 0);
        // if nothing more is committed, the followers are what this leader waits for
        boolean isDue =
                probes == 0
                        ? isStuck
                                && replica.commitIndex() > applied
                                && !leader.followers().isEmpty()
                        : probes < PROBES
                                && leader.followers().stream().anyMatch(this::hasAppliedLast);
        if (!isDue || leader.handover() != null) {
            return false;
        }
        lastIndex = replica.log().lastIndex() + 1;
        if (probes++ == 0) {
            firstIndex = lastIndex;
        }
        return true;
    }

    private void time(Replica replica, long intervalNanos) {
        long quarterNanos = replica.electionTimer().electionNanos() / 4;
        timedNanos += intervalNanos;
        lateNanos += intervalNanos;
        if (replica.applier().appliedIndex() >= timedIndex) {
            if (timedNanos < LATE_QUARTERS * quarterNanos) {
                lateNanos = 0;
            }
            timedIndex = replica.log().lastIndex();
            timedNanos = 0;
        }
        isStuck = lateNanos >= STUCK_QUARTERS * quarterNanos;
    }

    /// Whether the leader has applied no entry in time for seconds.
    boolean isStuck() {
        return isStuck;
    }

    /// Whether the leader needs to know how far its followers have applied the log.
    boolean isProbing() {
        return probes > 0;
    }

    boolean isProven(Progress follower) {
        return probes == PROBES && hasAppliedLast(follower);
    }

    /// Ends the experiment, so that another hand-over needs a new proof.
    ///
    /// @return the time of a few writes on the proven follower, in nanoseconds
    long finish() {
        probes = 0;
        return probingNanos / 2;
    }

    private boolean hasAppliedLast(Progress follower) {
        return follower.appliedIndex() >= lastIndex;
    }
}

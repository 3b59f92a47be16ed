package dev.quorate.internal.raft;

import dev.quorate.internal.types.Backoff;
import dev.quorate.types.ReplicaId;
import org.jspecify.annotations.Nullable;

/// Decides when a leader hands over to the preferred replica, so that leaders are spread over the
/// nodes again after a node was away.
///
/// Each hand-over doubles the wait for the next one, also across terms: a successor that cannot
/// win, or cannot stay leader, would repeatedly leave the group without one.
final class PreferredLeader {
    /// Heartbeats during which the follower must have kept up.
    private static final int HEALTHY_BEATS = 20;

    /// Number of entries that a follower may lack and still count as keeping up.
    static final long LAG_MAX = 1_000;

    /// Wait after the first hand-over, in election timeouts.
    private static final int WAIT_TIMEOUTS = 10;

    /// Maximum number of times that the wait doubles.
    private static final int BACK_OFF_MAX = 6;

    private final long mostNanos;
    private final Backoff backoff;
    private int healthyBeats;
    private long term;
    private @Nullable ReplicaId preferred;
    private boolean hasTried;
    private long waitUntilNanos;

    /// @param electionNanos shortest election timeout
    PreferredLeader(long electionNanos) {
        mostNanos = (electionNanos * WAIT_TIMEOUTS) << BACK_OFF_MAX;
        backoff = new Backoff(electionNanos * WAIT_TIMEOUTS, mostNanos);
    }

    /// Called at every heartbeat of a leader.
    ///
    /// @param leads the leader's term
    /// @param should the preferred replica; after a change, it is tried without a wait
    /// @param healthy whether that replica answers and keeps up
    /// @return whether to hand over now
    boolean beat(long nowNanos, long leads, ReplicaId should, boolean healthy) {
        if (!should.equals(preferred)) {
            preferred = should;
            hasTried = false;
        }
        if (leads != term) {
            term = leads;
            healthyBeats = 0;
        }
        healthyBeats = healthy ? healthyBeats + 1 : 0;
        if (healthyBeats < HEALTHY_BEATS || (hasTried && nowNanos - waitUntilNanos < 0)) {
            return false;
        }
        healthyBeats = 0;
        backOff(nowNanos);
        return true;
    }

    private void backOff(long nowNanos) {
        if (!hasTried || nowNanos - waitUntilNanos > mostNanos) {
            backoff.reset();
        }
        hasTried = true;
        // no jitter: only the one leader of a group hands it over
        waitUntilNanos = nowNanos + backoff.nextCeilingNanos();
    }
}

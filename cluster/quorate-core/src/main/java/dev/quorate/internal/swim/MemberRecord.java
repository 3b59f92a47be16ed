package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// This node's record of one other member.
final class MemberRecord {
    private final NodeId id;
    private Liveness state = Liveness.ALIVE;
    private Incarnation incarnation = Incarnation.NONE;
    private NodeId by;
    private long sinceNanos;
    private long rttNanos;
    private long notifiedNanos;
    private @Nullable Suspicion suspicion;

    /// Creates the record of a new member, which counts as alive until it fails to answer.
    MemberRecord(NodeId id, long nowNanos, long notifyPauseNanos) {
        this.id = id;
        by = id;
        sinceNanos = nowNanos;
        notifiedNanos = nowNanos - notifyPauseNanos;
    }

    /// Applies an update; the caller has checked that it overrides the record.
    void update(MemberUpdate update, @Nullable Suspicion timer, long nowNanos) {
        if (state != update.state()) {
            sinceNanos = nowNanos;
        }
        state = update.state();
        incarnation = update.incarnation();
        by = update.by();
        suspicion = timer;
    }

    /// The record as an update for other nodes.
    MemberUpdate asUpdate() {
        return new MemberUpdate(id, state, incarnation, by);
    }

    MemberStatus status() {
        return new MemberStatus(id, state, incarnation, sinceNanos, rttNanos);
    }

    /// Adds a measured round-trip time to the smoothed one, as TCP does: an eighth of the
    /// difference.
    void measured(long sampleNanos) {
        rttNanos = rttNanos == 0 ? sampleNanos : rttNanos + (sampleNanos - rttNanos) / 8;
    }

    /// Whether the member may be notified again of this node's record of it.
    boolean mayNotify(long nowNanos, long pauseNanos) {
        if (nowNanos - notifiedNanos < pauseNanos) {
            return false;
        }
        notifiedNanos = nowNanos;
        return true;
    }

    /// Whether `accuser` declared this member dead at or after the given time.
    boolean isDeclaredDead(NodeId accuser, long sinceNanos) {
        return state == Liveness.DEAD && by.equals(accuser) && this.sinceNanos - sinceNanos >= 0;
    }

    NodeId id() {
        return id;
    }

    Liveness state() {
        return state;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    @Nullable Suspicion suspicion() {
        return suspicion;
    }
}

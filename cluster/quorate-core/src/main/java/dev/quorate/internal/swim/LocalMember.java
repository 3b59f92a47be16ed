package dev.quorate.internal.swim;

import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;

/// This node's own identity, incarnation and state, as sent to others.
final class LocalMember {
    private final ClusterId cluster;
    private final NodeId id;
    private Incarnation incarnation;
    private boolean leaving;

    LocalMember(ClusterId cluster, NodeId id, Incarnation incarnation) {
        this.cluster = cluster;
        this.id = id;
        this.incarnation = incarnation;
    }

    void raiseAbove(Incarnation other) {
        incarnation = (other.isAfter(incarnation) ? other : incarnation).next();
    }

    void leave() {
        leaving = true;
    }

    MemberUpdate asUpdate() {
        return new MemberUpdate(id, leaving ? Liveness.LEFT : Liveness.ALIVE, incarnation, id);
    }

    ClusterId cluster() {
        return cluster;
    }

    NodeId id() {
        return id;
    }

    Incarnation incarnation() {
        return incarnation;
    }

    boolean isLeaving() {
        return leaving;
    }
}

package dev.quorate.internal.storage;

import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;

/// Replica that was on this node and must never act under that id again (rules R6 and R7).
///
/// @param cause reason, for operators
public record GoneReplica(GroupId group, ReplicaId replica, End end, String cause)
        implements Comparable<GoneReplica> {
    /// How the replica ended.
    public enum End {
        /// The replica was removed from its group.
        DESTROYED,
        /// The replica lost durable records; it is still a member of its group.
        QUARANTINED,
    }

    @Override
    public int compareTo(GoneReplica other) {
        int byGroup = group.compareTo(other.group);
        return byGroup != 0 ? byGroup : replica.compareTo(other.replica);
    }
}

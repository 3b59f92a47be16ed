package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;

/// The services that a replica uses of the node that hosts it.
interface GroupHost {
    /// Changes the log of a replica, in the node's order of writes.
    void write(GroupReplica group, RaftEffect.ForLog change);

    /// Called when a replica on this node has become leader.
    void elected();

    /// Called when a replica on this node has halted, or is deleted.
    void ended(GroupReplica group);

    /// Called when the group has removed this replica.
    void removed(GroupReplica group);

    /// Called when a transfer of leadership that was requested on this node has succeeded.
    void transferred(GroupId group, NodeId leader, long term);
}

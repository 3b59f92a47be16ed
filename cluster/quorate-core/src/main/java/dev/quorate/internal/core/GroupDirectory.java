package dev.quorate.internal.core;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Finds the hosted replica of a group, or a node that hosts one.
interface GroupDirectory {
    /// The replica on this node; null if there is none that works.
    @Nullable GroupReplica hosted(GroupId group);

    /// The leader of a group without a working replica on this node; null while no leader is known.
    @Nullable NodeId leader(GroupId group);

    /// A member of a group without a working replica on this node; null if no such group exists.
    @Nullable NodeId member(GroupId group);

    /// Whether the group may exist: it does, or it is one of the next groups, or this node has not
    /// received the cluster's founding from group 0 yet.
    boolean mayExist(GroupId group);

    /// The last entry of group 0 that this node has applied.
    long metadataIndex();

    /// Whether the group was merged into another one.
    boolean wasRemoved(GroupId group);

    /// The missing voters of a group that has lost its quorum, for an error message; otherwise
    /// empty.
    String lostQuorum(GroupId group);

    /// Whether this node has a route to another one, direct or relayed.
    boolean reaches(NodeId node);

    void touched(GroupReplica group);
}

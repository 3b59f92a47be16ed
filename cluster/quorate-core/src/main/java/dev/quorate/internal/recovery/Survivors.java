package dev.quorate.internal.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Entry;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the stopped nodes that survived have on disk. Nothing here changes it.
public interface Survivors {
    /// The nodes.
    List<NodeId> nodes();

    /// The time of the recovery, in microseconds since the epoch.
    long nowMicros();

    /// The replicas in a node's journal.
    List<StoredReplica> stored(NodeId node);

    /// The state of group 0 that a node has saved; null for none.
    @Nullable MetadataSnapshot savedMetadata(NodeId node);

    /// Some consecutive entries; none if the first one is not in the log.
    List<Entry> read(NodeId node, GroupId group, long fromIndex);

    /// Opens the durable state of a replica. What is applied to it is lost when it is closed.
    StateMachine scratch(NodeId node, GroupId group);

    /// Like [#scratch], for a replica without data.
    StateMachine blank(GroupId group);

    /// The last entry that the state of [#scratch] contains.
    default long appliedIndex(NodeId node, GroupId group) {
        try (StateMachine machine = scratch(node, group)) {
            return machine.durableApplied();
        }
    }
}

package dev.quorate.internal.core;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.DiskState;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Status of one replica of this node.
///
/// @param configuration the group's members, according to this replica's log
/// @param leader null while no leader is known
/// @param compacted the last entry that was removed from its log
/// @param asleep whether the group is idle and sends no heartbeats
/// @param trouble why the replica or its state machine has stopped; null if neither has
public record GroupStatus(
        GroupId group,
        RoleName role,
        long term,
        @Nullable NodeId leader,
        Configuration configuration,
        LogPosition compacted,
        LogPosition last,
        long durableIndex,
        long commitIndex,
        long appliedIndex,
        boolean asleep,
        @Nullable String trouble,
        ReplicaProgress progress) {

    static GroupStatus of(GroupReplica group, DiskState disk) {
        Raft raft = group.raft();
        return new GroupStatus(
                group.id(),
                raft.role(),
                raft.term(),
                group.leader(),
                raft.configuration(),
                raft.compacted(),
                raft.lastPosition(),
                raft.durableIndex(),
                raft.commitIndex(),
                raft.appliedIndex(),
                raft.isAsleep(),
                group.halted() != null ? group.halted() : group.applyStopped(),
                group.progress(disk == DiskState.HUNG));
    }
}

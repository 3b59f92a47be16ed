package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;

/// Snapshot storage as the lanes use it.
public interface SnapshotExchange {
    /// Writes a frozen state to a snapshot in the background, then closes it. Does not block.
    /// Completed by [dev.quorate.internal.core.NodeInput.SnapshotTaken] or
    /// [dev.quorate.internal.core.NodeInput.SnapshotFailed].
    ///
    /// @param position the last entry whose effects the state contains
    /// @param stampMicros that entry's log time
    void take(GroupId group, LogPosition position, long stampMicros, Checkpoint checkpoint);

    /// Opens the content of a fetched snapshot.
    ///
    /// @throws RuntimeException if the snapshot does not exist
    Content fetched(GroupId group, SnapshotMeta meta);

    /// The content of a snapshot.
    interface Content extends SnapshotReader, AutoCloseable {
        @Override
        void close();
    }
}

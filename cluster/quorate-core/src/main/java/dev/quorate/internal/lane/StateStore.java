package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import org.jspecify.annotations.Nullable;

/// Files with the states of machines that keep nothing durable themselves: their `durableApplied()`
/// is 0 after a flush. Without these files their logs could never be compacted.
///
/// A saved state replaces the previous one atomically. One lane uses a group's file.
public interface StateStore {
    /// Keeps nothing.
    StateStore NONE =
            new StateStore() {
                @Override
                public @Nullable Saved saved(GroupId group) {
                    return null;
                }

                @Override
                public SnapshotExchange.Content open(GroupId group) {
                    throw new IllegalStateException("no state of " + group + " is saved");
                }

                @Override
                public boolean begin(
                        GroupId group, LogPosition at, long stampMicros, Checkpoint state) {
                    state.close();
                    return false;
                }

                @Override
                public void replace(
                        GroupId group, LogPosition at, long stampMicros, Checkpoint state) {
                    state.close();
                }

                @Override
                public void delete(GroupId group) {}
            };

    /// A saved state.
    ///
    /// @param at the last entry whose effects it contains
    /// @param stampMicros that entry's log time
    record Saved(LogPosition at, long stampMicros, long sizeBytes) {}

    /// The newest saved state of the group; null for none. Does not block.
    @Nullable Saved saved(GroupId group);

    /// Opens the content of the saved state.
    ///
    /// @throws RuntimeException if there is none, or if it cannot be read
    SnapshotExchange.Content open(GroupId group);

    /// Saves a state in the background, then closes the checkpoint; [#saved] shows when it is
    /// durable. After a failure the previous state remains.
    ///
    /// @return false if the group's previous save is still running: nothing was begun
    boolean begin(GroupId group, LogPosition at, long stampMicros, Checkpoint state);

    /// Saves a state and returns when it is durable.
    ///
    /// @throws dev.quorate.api.StorageFull if the disk is full
    /// @throws RuntimeException if that fails
    void replace(GroupId group, LogPosition at, long stampMicros, Checkpoint state);

    /// Deletes the group's state durably, and cancels a save that is running.
    void delete(GroupId group);

    /// Whether the last save of a group has failed. Does not block.
    default boolean hasFailed(GroupId group) {
        return false;
    }

    /// Why the last save of some group has failed; empty if none has. Any thread.
    default String trouble() {
        return "";
    }
}

package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state machine whose virtual shards can move to other groups. Its keys determine the vShard of
/// each command, query and piece of state.
///
/// The data of a vShard is passed as commands: the machine of the old group produces pieces, and
/// the machine of the new group applies a command that contains them.
public interface ShardedStateMachine extends StateMachine {
    /// Whether vShards can leave this group at present. If not, a move is cancelled.
    default boolean isMovable() {
        return true;
    }

    /// Whether the machine has work for a tick at this log time. Before cluster version 4 that
    /// decides what a tick does, so override it if [#tickAtMicros] is only an estimate.
    default boolean needsTick(long stampMicros) {
        return tickAtMicros() <= stampMicros;
    }

    /// The vShards that a command is about; none if it is about no key, or invalid. Depends on the
    /// command alone. It is not asked for those of [#loading] and [#removing], which run regardless
    /// of the vShard's owner.
    List<VShardId> vshardsOf(Bytes command);

    /// The vShards that a query is about; none if it is about no key, or invalid.
    List<VShardId> vshardsOfQuery(Bytes query);

    /// Starts to copy a vShard. The machine records which of its data changes until the copy is
    /// closed; at most one copy of a vShard is open.
    Copy copy(VShardId vshard);

    /// The command that stores a piece and the results of earlier commands, in the machine of
    /// another group. It replaces or removes the rows that the piece names, and leaves the vShard's
    /// other rows alone: Quorate removes those of an earlier copy before the first piece.
    Bytes loading(Bytes piece, List<Remembered> results);

    /// The command that removes some of a vShard's data: enough to make progress, and not so much
    /// that other commands wait long. Its result is empty if nothing is left. It leaves the kept
    /// results alone, which Quorate removes through [Command#forget].
    Bytes removing(VShardId vshard);

    /// Opens a view of the present state for a backup. Must be cheap, like [#checkpoint]: the
    /// writes of all groups wait meanwhile.
    ///
    /// @return null to have every vShard copied into memory with [#copy] at once, which suits up to
    ///   64 MiB per group. A restore then takes the machine for empty if [#copy] gives equal pieces
    ///   for all vShards, or [#scan()] has no rows
    default @Nullable StateExport openExport() {
        return null;
    }

    /// Names the kinds of pieces that this machine writes and loads. A backup is restored only into
    /// machines that name all of its kinds. Empty if the machine cannot be backed up.
    default List<String> backupFormats() {
        return isMovable() ? List.of("an application's state machine") : List.of();
    }

    /// The move that a copy belongs to.
    ///
    /// @param sourceEpoch since when the source owns the vShard
    /// @param targetEpoch under which the target will own it
    /// @param clusterVersion every replica of the target can load pieces of this version
    record Move(
            GroupId source,
            long sourceEpoch,
            GroupId target,
            long targetEpoch,
            int clusterVersion) {}

    /// A copy in progress.
    interface Copy extends AutoCloseable {
        /// Called before the first piece if the copy is part of a move, and not of a backup.
        default void belongsTo(Move move) {}

        /// The next piece: first all data, then what has changed since. Looks at a limited amount
        /// of data.
        ///
        /// @param bytesMax approximate size
        /// @throws UnloadableState if the target could not load the data: the move is cancelled
        Piece next(int bytesMax);

        /// Whether the vShard changes faster than it is copied. Its writers are then paused from
        /// time to time, so that the copy ends.
        default boolean isBehind() {
            return false;
        }

        @Override
        void close();
    }

    /// A part of a vShard's data.
    ///
    /// @param content may be empty
    /// @param isLast whether all pieces so far contain everything that is applied
    record Piece(Bytes content, boolean isLast) {}
}

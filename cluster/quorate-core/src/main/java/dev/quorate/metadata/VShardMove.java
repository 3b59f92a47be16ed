package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;

/// The steps of moving a vShard between groups that group 0 records (rule R16). Group 0 starts the
/// move and stores its parameters; the source group's log alone decides how it ends. A completed
/// hand-over is reported by [RoutingChange.ReassignVShard] with the move's epoch, which also ends
/// the move here.
public sealed interface VShardMove extends MetadataEntry {
    /// Usual maximum time, in microseconds, for which writes to a vShard may be paused.
    long PAUSE_MICROS = 500_000;

    /// The vShard that moves.
    VShardId vshard();

    /// Starts the move. The entry's index is its epoch, under which the target will own the vShard.
    ///
    /// @param source the current owner, as the proposer saw it
    /// @param pauseBudgetMicros maximum time for which writes may be paused
    record Prepare(
            VShardId vshard,
            GroupId source,
            GroupId target,
            long pauseBudgetMicros,
            UnknownFields unknown)
            implements VShardMove {
        public Prepare {
            GroupInfo.requireNotNegative("pause budget", pauseBudgetMicros);
        }

        /// Creates an entry without unknown fields.
        public Prepare(VShardId vshard, GroupId source, GroupId target, long pauseBudgetMicros) {
            this(vshard, source, target, pauseBudgetMicros, UnknownFields.NONE);
        }
    }

    /// Requests that the move be abandoned. Whether this is still possible is decided by the source
    /// group's log.
    record Cancel(VShardId vshard, long epoch, UnknownFields unknown) implements VShardMove {
        public Cancel {
            GroupInfo.requireNotNegative("epoch", epoch);
        }

        /// Creates an entry without unknown fields.
        public Cancel(VShardId vshard, long epoch) {
            this(vshard, epoch, UnknownFields.NONE);
        }
    }

    /// Reports that the source remains the owner and the target has deleted the imported data. Only
    /// then is the move removed.
    record Cancelled(VShardId vshard, long epoch, UnknownFields unknown) implements VShardMove {
        public Cancelled {
            GroupInfo.requireNotNegative("epoch", epoch);
        }

        /// Creates an entry without unknown fields.
        public Cancelled(VShardId vshard, long epoch) {
            this(vshard, epoch, UnknownFields.NONE);
        }
    }

    /// Reports that the source remains the owner, although the target did not reply. Ends the move;
    /// the target deletes the imported data when it is back, and then reports [Cancelled].
    record Abandoned(VShardId vshard, long epoch, UnknownFields unknown) implements VShardMove {
        public Abandoned {
            GroupInfo.requireNotNegative("epoch", epoch);
        }

        /// Creates an entry without unknown fields.
        public Abandoned(VShardId vshard, long epoch) {
            this(vshard, epoch, UnknownFields.NONE);
        }
    }
}

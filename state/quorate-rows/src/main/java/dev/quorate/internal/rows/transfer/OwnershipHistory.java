package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.types.Bytes;

/// Whether a group that a split has created may have owned a vShard, and so have had changes.
///
/// Stored rows cannot always tell: a cancelled arrival leaves the same row whether or not the
/// vShard was here before. So this replica also remembers what it has applied.
public final class OwnershipHistory {
    private boolean mayHaveOwned;

    /// Begins with a stored state.
    public void load(ObservedRows keys) {
        mayHaveOwned = false;
        keys.kept().visitShardRows((row, _) -> mayHaveOwned |= mayFollowOwnership(row));
    }

    /// An entry has kept a result under this name.
    public void kept(Bytes name) {
        mayHaveOwned |= ShardRow.isOne(name) && ShardRow.of(name).state() == ShardRow.State.OWNED;
    }

    boolean mayHaveOwned() {
        return mayHaveOwned;
    }

    private static boolean mayFollowOwnership(ShardRow row) {
        return switch (row.state()) {
            case OWNED, FROZEN, AWAY -> true;
            case RECEIVING -> row.earlierEpoch() > 0;
            case PAUSED, UNCHANGED -> false;
        };
    }
}

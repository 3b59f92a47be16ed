package dev.quorate.internal.backup;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.session.LoadParts;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// Puts the pieces of a restore or recovery into log entries.
public final class PieceLoads {
    /// Leaves room for the other fields of an entry.
    private static final int PIECE_BYTES_MAX = Limits.COMMAND_BYTES_MAX - 1024;

    private static final int PART_BYTES = 256 << 10;

    private PieceLoads() {}

    /// One entry, or several for a piece that is too large for one.
    ///
    /// @param before number of the entries that the vShard has received in this attempt
    public static List<ShardChange> of(ShardChange.Receive into, long before, Bytes piece) {
        VShardId vshard = into.vshard();
        if (piece.length() <= PIECE_BYTES_MAX) {
            return List.of(
                    new ShardChange.Load(
                            vshard, into.epoch(), into.attempt(), before + 1, piece, List.of()));
        }
        List<ShardChange> loads = new ArrayList<>();
        for (StateMachine.Remembered part : LoadParts.split(vshard, piece, List.of(), PART_BYTES)) {
            loads.add(
                    new ShardChange.Load(
                            vshard,
                            into.epoch(),
                            into.attempt(),
                            before + loads.size() + 1,
                            Bytes.EMPTY,
                            List.of(part)));
        }
        return List.copyOf(loads);
    }
}

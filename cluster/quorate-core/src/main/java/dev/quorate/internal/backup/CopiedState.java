package dev.quorate.internal.backup;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// The export of a machine that has no views of its own: the pieces of all vShards, in memory.
final class CopiedState implements StateExport {
    private static final long BYTES_MAX = 64 << 20;
    private static final int PIECE_BYTES = 256 << 10;

    private final List<List<Bytes>> vshards = new ArrayList<>();
    private final long keys;

    /// No other copy of the machine may be open.
    CopiedState(ShardedStateMachine machine) {
        long bytes = 0;
        for (VShardId vshard : VShardId.all()) {
            vshards.add(new ArrayList<>());
            try (ShardedStateMachine.Copy copy = machine.copy(vshard)) {
                ShardedStateMachine.Piece piece;
                do {
                    piece = copy.next(PIECE_BYTES);
                    vshards.getLast().add(piece.content());
                    bytes += piece.content().length();
                    if (bytes > BYTES_MAX) {
                        throw new IllegalStateException(
                                "the group has more than %d MiB: implement ShardedStateMachine.openExport, or split the group"
                                        .formatted(BYTES_MAX >> 20));
                    }
                } while (!piece.isLast());
            }
        }
        // An empty vShard may have a header. Keys determine their vShard, so pieces that are equal
        // for two vShards have none.
        keys = hasNoRows(machine) ? 0 : vshards.stream().distinct().count() - 1;
    }

    private static boolean hasNoRows(StateMachine machine) {
        try (StateScan scan = machine.scan()) {
            if (scan == null) {
                return false;
            }
            StateScan.Page page;
            do {
                page = scan.next(PIECE_BYTES);
            } while (page.rows().isEmpty() && !page.isLast());
            return page.rows().isEmpty();
        }
    }

    /// About the number of vShards with data.
    @Override
    public long keys() {
        return keys;
    }

    @Override
    public Iterator<Bytes> pieces(VShardId vshard, int bytesMax) {
        return vshards.get(vshard.value()).iterator();
    }
}

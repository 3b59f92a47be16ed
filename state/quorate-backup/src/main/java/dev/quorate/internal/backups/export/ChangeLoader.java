package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.node.ClosedShards;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/// Loads archived changes into vShards that have received a backup, for a restore or a standby.
/// Only vShards with changes get a log entry.
///
/// Equal changes give equal pieces, so an interrupted restore continues. Blocks; one thread owns
/// it.
public final class ChangeLoader {
    private static final int PIECE_BYTES = 64 << 10;

    /// Memory of a row beside its bytes: a thousand vShards wait at the same time.
    private static final int ROW_BYTES = 128;

    private final ClosedShards shards;
    private final Map<VShardId, Waiting> waiting = new TreeMap<>();

    /// Rows of a vShard that were not sent yet: of each only the last change.
    private static final class Waiting {
        private final Map<Bytes, RowChange> rows = new LinkedHashMap<>();
        private int bytes;

        void add(RowChange change) {
            RowChange earlier = rows.put(change.row(), change);
            bytes += change.bytes() + (earlier == null ? ROW_BYTES : -earlier.bytes());
        }

        Bytes piece() {
            BytesWriter piece = new BytesWriter();
            rows.values().forEach(change -> change.writeRow(piece));
            return piece.finish();
        }
    }

    /// Creates a loader.
    public ChangeLoader(ClosedShards shards) {
        this.shards = shards;
    }

    /// Loads a change after the earlier ones, at the latest in [#flush].
    public void add(RowChange change) {
        VShardId vshard = change.vshard();
        Waiting rows = waiting.computeIfAbsent(vshard, _ -> new Waiting());
        rows.add(change);
        if (rows.bytes >= PIECE_BYTES) {
            waiting.remove(vshard);
            shards.load(vshard, rows.piece());
        }
    }

    /// Waits until all changes are loaded.
    public void flush() {
        waiting.forEach((vshard, rows) -> shards.load(vshard, rows.piece()));
        waiting.clear();
        shards.flush();
    }
}

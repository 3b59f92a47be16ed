package dev.quorate.admin.backup;

import dev.quorate.backup.RowChange;
import dev.quorate.node.StateRestore;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Loads archived changes into vShards that have received a backup, up to a moment.
///
/// Equal changes give equal pieces, so an interrupted restore continues. One thread owns it, until
/// [#end].
final class ChangeLoader {
    private static final int PIECE_BYTES = 64 << 10;

    /// Memory of a row beside its bytes: a thousand vShards wait at the same time.
    private static final int ROW_BYTES = 128;

    private final StateRestore restore;
    private final long number;
    private final long[] pieces;
    private final List<Waiting> waiting;
    private final JobCounters counters;

    /// Rows of a vShard that were not sent yet: of each only the last change.
    private static final class Waiting {
        private final Map<Bytes, RowChange> rows = new LinkedHashMap<>();
        private int bytes;

        void add(RowChange change) {
            RowChange earlier = rows.put(change.row(), change);
            bytes += change.bytes() + (earlier == null ? ROW_BYTES : -earlier.bytes());
        }

        List<Bytes> take() {
            BytesWriter piece = new BytesWriter();
            rows.values().forEach(change -> change.writeRow(piece));
            rows.clear();
            bytes = 0;
            return piece.length() == 0 ? List.of() : List.of(piece.finish());
        }
    }

    /// @param pieces how many each vShard has received; -1 if it is complete
    ChangeLoader(StateRestore restore, long number, long[] pieces, JobCounters counters) {
        this.restore = restore;
        this.number = number;
        this.pieces = pieces.clone();
        this.counters = counters;
        waiting = VShardId.all().stream().map(_ -> new Waiting()).toList();
    }

    /// Loads the changes up to a log time.
    void load(LaterChanges in, long untilMicros) throws IOException {
        ChangeReader.Frame frame = in.next();
        while (frame != null && frame.untilMicros() < untilMicros) {
            for (RowChange change : frame.changes()) {
                VShardId vshard = change.vshard();
                if (change.micros() <= untilMicros && pieces[vshard.value()] >= 0) {
                    Waiting rows = waiting.get(vshard.value());
                    rows.add(change);
                    if (rows.bytes >= PIECE_BYTES) {
                        send(vshard);
                    }
                }
            }
            frame = in.next();
        }
        if (frame == null) {
            throw new BackupFailed("the archived changes are damaged: choose an earlier moment");
        }
    }

    /// Sends what is left of a vShard. May be called for several at a time.
    ///
    /// @return whether the vShard was not complete before
    boolean end(VShardId vshard) {
        boolean isLoading = pieces[vshard.value()] >= 0;
        if (isLoading) {
            send(vshard);
        }
        return isLoading;
    }

    private void send(VShardId vshard) {
        int at = vshard.value();
        List<Bytes> piece = waiting.get(at).take();
        piece.forEach(rows -> counters.addBytes(rows.length()));
        pieces[at] = restore.load(number, vshard, pieces[at], piece);
    }
}

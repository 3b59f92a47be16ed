package dev.quorate.internal.rows.changes;

import dev.quorate.changes.FeedChange;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.feed.ChangeDecoder;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

/// Decodes the rows of the store and of entities. The row of an element does not name its key, but
/// every write that changes an element also writes the row of that key. Elements without one are
/// those of indexes, of scripts, and of removed collections.
public final class RowDecoder implements ChangeDecoder {
    /// Used by the service loader.
    public RowDecoder() {}

    @Override
    public List<FeedChange> changes(List<RowChange> rows) {
        Map<Bytes, RowChange> last = new LinkedHashMap<>();
        rows.forEach(row -> last.put(row.row(), row));
        List<KeyState> keys = new ArrayList<>();
        Map<String, KeyState> owners = new HashMap<>();
        for (RowChange row : last.values()) {
            KeyState key = KeyState.of(row.row(), row.value());
            if (key != null) {
                keys.add(key);
                key.collections().forEach(id -> owners.put(id, key));
            }
        }
        for (RowChange row : last.values()) {
            KeyState owner =
                    Rows.isElement(row.row()) ? owners.get(KeyState.collectionOf(row.row())) : null;
            if (owner != null) {
                owner.add(row.row(), row.value());
            }
        }
        return keys.stream().map(key -> key.take(/* hasAllPages= */ false)).toList();
    }

    @Override
    public Iterator<FeedChange> keys(Iterable<Bytes> pieces) {
        return new DividedKeys(
                () ->
                        StreamSupport.stream(pieces.spliterator(), false)
                                .map(RowDecoder::rowsOf)
                                .iterator(),
                /* hasAllPages= */ true);
    }

    @Override
    public Iterator<FeedChange> divided(Iterable<List<RowChange>> parts) {
        return new DividedKeys(parts, /* hasAllPages= */ false);
    }

    private static List<RowChange> rowsOf(Bytes piece) {
        List<RowChange> rows = new ArrayList<>();
        for (BytesReader in = new BytesReader(piece); in.hasMore(); ) {
            Bytes row = in.bytes();
            in.u8();
            rows.add(new RowChange(0, row, in.bytes()));
        }
        return rows;
    }
}

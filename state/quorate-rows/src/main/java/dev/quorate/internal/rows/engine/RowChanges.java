package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Changes of rows that their source does not have yet. Most are only read by name, so they are
/// sorted only from the first scan on. Not thread-safe.
public final class RowChanges {
    private Map<Bytes, Optional<Bytes>> rows = new HashMap<>();
    private @Nullable NavigableMap<Bytes, Optional<Bytes>> sorted;

    /// Notes a change; an empty value for a removed row.
    public void put(Bytes row, Optional<Bytes> value) {
        rows.put(row, value);
        if (sorted != null) {
            sorted.put(row, value);
        }
    }

    /// The new value of a row; null if it is removed or has not changed.
    public @Nullable Bytes valueOf(Bytes row) {
        return rows.getOrDefault(row, Optional.empty()).orElse(null);
    }

    /// Discards the change of a row.
    public void forget(Bytes row) {
        rows.remove(row);
        if (sorted != null) {
            sorted.remove(row);
        }
    }

    /// Discards all changes.
    public void clear() {
        rows = rows.isEmpty() ? rows : new HashMap<>();
        sorted = null;
    }

    /// The present changes, which later ones do not affect.
    public RowChanges copy() {
        RowChanges copy = new RowChanges();
        copy.rows.putAll(rows);
        return copy;
    }

    private NavigableMap<Bytes, Optional<Bytes>> sorted() {
        if (sorted == null) {
            sorted = new TreeMap<>(RowOrder.UNSIGNED);
            sorted.putAll(rows);
        }
        return sorted;
    }

    /// The rows of a source with these changes, including later ones.
    public RowSource over(RowSource source) {
        return RowMerge.over(source, row -> rows.get(row), this::sorted);
    }
}

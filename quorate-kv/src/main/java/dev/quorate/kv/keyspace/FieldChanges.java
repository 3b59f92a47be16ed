package dev.quorate.kv.keyspace;

import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.RowMerge;
import dev.quorate.kv.engine.RowOrder;
import dev.quorate.types.Bytes;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rows of fields that the present batch has changed, in order, so that a command sees what earlier
/// ones of the batch have written.
final class FieldChanges {
    private final Engine engine;
    private final NavigableMap<Bytes, Optional<Bytes>> rows = new TreeMap<>(RowOrder.UNSIGNED);

    FieldChanges(Engine engine) {
        this.engine = engine;
    }

    /// Notes a change; null for a removed row.
    void set(Bytes row, @Nullable Bytes value) {
        rows.put(row, Optional.ofNullable(value));
    }

    @Nullable Bytes get(Bytes row) {
        Optional<Bytes> change = rows.get(row);
        return change != null ? change.orElse(null) : engine.get(row);
    }

    /// Discards the change of a row.
    void forget(Bytes row) {
        rows.remove(row);
    }

    /// The changes were written, or are discarded.
    void clear() {
        rows.clear();
    }

    /// Visits the rows in `[from, to)`, changes included. The visitor must not change any.
    void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        RowMerge.scan(engine, rows, from, to, visitor);
    }

    /// Like [#scan], from the last row to the first.
    void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        RowMerge.scanBack(engine, rows, from, to, visitor);
    }
}

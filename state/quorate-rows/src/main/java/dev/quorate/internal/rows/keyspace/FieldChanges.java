package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RemovedRanges;
import dev.quorate.internal.rows.engine.RowChanges;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Rows of fields that the present batch has changed, in order, so that a command sees what earlier
/// ones of the batch have written.
final class FieldChanges implements RowSource {
    private final RowChanges rows = new RowChanges();
    private final RemovedRanges merged;

    FieldChanges(Engine engine) {
        merged = new RemovedRanges(rows.over(engine));
    }

    /// Notes a change; null for a removed row.
    void set(Bytes row, @Nullable Bytes value) {
        rows.put(row, Optional.ofNullable(value));
        merged.changed(row, value != null);
    }

    @Override
    public @Nullable Bytes get(Bytes row) {
        return merged.get(row);
    }

    /// Like [#get], for a row that the engine cannot have.
    @Nullable Bytes getUnwritten(Bytes row) {
        return rows.valueOf(row);
    }

    /// Discards the change of a row.
    void forget(Bytes row) {
        rows.forget(row);
        merged.changed(row, /* mayExist= */ true);
    }

    /// The changes were written, or are discarded.
    void clear() {
        rows.clear();
        merged.clear();
    }

    /// Visits the rows in `[from, to)`, changes included. The visitor must not change any.
    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        merged.scan(from, to, visitor);
    }

    /// Like [#scan], from the last row to the first.
    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        merged.scanBack(from, to, visitor);
    }
}

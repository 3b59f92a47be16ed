package dev.quorate.internal.indexes;

import dev.quorate.api.Outcome;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.TableScan;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// The latest stored value of each column that queries read as null, in one replica (rule X8). It
/// is forgotten when its entity is written, or nothing has read it for an hour. Thread-safe.
final class UnfitValues {
    private static final long KEPT_NANOS = Duration.ofHours(1).toNanos();
    private static final int TEXT_LENGTH_MAX = 200;

    private final Map<String, Found> byColumn = new ConcurrentHashMap<>();
    private final LongSupplier nanos;
    private final Consumer<EntityName> unreadable;

    private record Found(EntityName entity, boolean isElement, String text, long nanos) {}

    /// @param unreadable receives the entities that a query cannot decode
    UnfitValues(LongSupplier nanos, Consumer<EntityName> unreadable) {
        this.unreadable = unreadable;
        this.nanos = nanos;
    }

    /// Like [#add], for a query.
    ///
    /// @throws QueryFailure if no column of the row can be read (rule V2)
    String addForQuery(StoredRow row, String column, String cause) {
        String text = add(row, column, cause);
        if (column.isEmpty()) {
            throw failure(text);
        }
        return text;
    }

    /// The end of a query that needs a row which cannot be decoded.
    static QueryFailure failure(String row) {
        return QueryFailure.permanent(
                Outcome.Code.REFUSED,
                "a stored value cannot be read, so the result would be wrong: %s. Run a program that reads it, or repair it with backfillJson or `quorate entity --patch`"
                        .formatted(row));
    }

    /// Passes on what an index has of such values; each description may be empty.
    ///
    /// @throws QueryFailure if a row cannot be decoded at all (rule V2)
    static void report(ColumnIndex index, String unreadable, String unfit, Budget budget) {
        if (!unreadable.isEmpty()) {
            throw failure(unreadable);
        }
        if (!unfit.isEmpty()) {
            budget.report(
                    new TableScan(index.table().declared().name(), index.columnNames(), 0, unfit));
        }
    }

    /// Records the values that a changed entry has as null.
    StoredRow.Unfit recorder() {
        return (row, column, cause) -> {
            var _ = add(row, column, cause);
        };
    }

    /// Records a value, and returns its description.
    String add(StoredRow row, String column, String cause) {
        String table = row.table.declared().name();
        String text = describe(row, cause);
        if (column.isEmpty()) {
            unreadable.accept(EntityName.of(row.table.type().name(), row.key));
            return text;
        }
        byColumn.put(
                table + " " + column,
                new Found(
                        EntityName.of(row.table.type().name(), row.key),
                        row.table.collection() != null,
                        text,
                        nanos.getAsLong()));
        return text;
    }

    static String describe(StoredRow row, String cause) {
        return "table %s, key %s (%s)"
                .formatted(row.table.declared().name(), shortened(row.key), shortened(cause));
    }

    private static String shortened(String text) {
        return PrintableText.line(
                text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "…" : text);
    }

    void written(EntityName entity) {
        if (!byColumn.isEmpty()) {
            byColumn.values().removeIf(one -> one.entity().equals(entity));
        }
    }

    /// The row of an element does not name its entity.
    void elementWritten(int vshard) {
        if (!byColumn.isEmpty()) {
            byColumn.values()
                    .removeIf(one ->
                            one.isElement() && one.entity().slot() / KeySlot.PER_VSHARD == vshard);
        }
    }

    /// By table and column.
    Map<String, String> all() {
        long nowNanos = nanos.getAsLong();
        byColumn.values().removeIf(one -> nowNanos - one.nanos() > KEPT_NANOS);
        return byColumn.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().text()));
    }
}

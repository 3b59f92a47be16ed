package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.tables.Column;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One write of an entity, which may have been undone. Comparing its two values costs far less than
/// finding its entry in an index, so one indexer does that for all (rule P2). Thread-safe.
final class EntityWrite {
    final EntityName name;

    /// Of its mark.
    final long position;

    /// The memory of its values.
    final int bytes;

    // guarded by this; null once they are examined
    private ChangedValues.@Nullable Change values;
    private Map<String, Effect> byField = Map.of();

    /// What a write does to its entity's entry in one index.
    sealed interface Effect {}

    /// The entry stays.
    record Kept() implements Effect {}

    /// Both entries follow from the stored bytes alone, so this program has derived the old one
    /// before.
    ///
    /// @param written what the entity has, unless the write was undone
    record Replaced(ColumnIndex.Entry old, ColumnIndex.Entry next, EntityHead written)
            implements Effect {}

    /// Only the stored entry tells.
    record Unknown() implements Effect {}

    /// @param values null if they are not kept
    EntityWrite(EntityName name, long position, ChangedValues.@Nullable Change values) {
        this.name = name;
        this.position = position;
        this.values = values;
        bytes = values == null ? 0 : values.bytes();
    }

    /// @param all the indexes of the replica
    synchronized Effect effectOn(ColumnIndex index, List<ColumnIndex> all) {
        if (values != null && !values.old().isAbsent() && !values.next().isAbsent()) {
            StoredRow old = new StoredRow(index.table(), name.key(), values.old());
            StoredRow next = new StoredRow(index.table(), name.key(), values.next());
            byField = new HashMap<>();
            for (ColumnIndex one : all) {
                if (one.table().type().name().equals(name.type())) {
                    byField.put(one.field(), examine(one, old, next));
                }
            }
        }
        values = null;
        return byField.getOrDefault(index.field(), new Unknown());
    }

    private static Effect examine(ColumnIndex index, StoredRow old, StoredRow next) {
        if (agree(index.columns(), old, next) && agree(index.filters(), old, next)) {
            return new Kept();
        }
        ColumnIndex.Entry before = certainEntryOf(index, old);
        ColumnIndex.Entry after = before == null ? null : certainEntryOf(index, next);
        return before == null || after == null
                ? new Unknown()
                : new Replaced(before, after, next.head());
    }

    private static boolean agree(List<Column> columns, StoredRow old, StoredRow next) {
        return columns.stream().allMatch(column -> old.hasSame(column, next));
    }

    /// Null if code could have derived another one, or if a value must be reported as unfit.
    private static ColumnIndex.@Nullable Entry certainEntryOf(ColumnIndex index, StoredRow row) {
        ColumnIndex.Entry entry =
                index.isOrdered() && index.columns().stream().allMatch(index.table()::isStored)
                        ? index.entryOf(row, (_, _, _) -> {})
                        : null;
        return entry != null && entry.unfit().isEmpty() && row.isExact() ? entry : null;
    }
}

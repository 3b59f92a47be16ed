package dev.quorate.internal.indexes;

import dev.quorate.tables.Column;
import org.jspecify.annotations.Nullable;

/// One entity or element, whose columns are read when they are needed. Not thread-safe.
interface TableRow {
    /// The value of a column of [TableDefinition#tableWithRecords].
    @Nullable Object get(Column column, StoredRow.Unfit unfit);

    /// See [dev.quorate.tables.RowValues#nanosOf]; for a column whose value is not null.
    int nanosOf(Column column);
}

package dev.quorate.tables;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.query.Budget;
import dev.quorate.types.VShardSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An engine's view that lists rows. Relations, graphs, time series, arrays and exact vector
/// searches read it.
public interface Scannable {
    /// Lists the rows of a table whose keys are in these vShards.
    ///
    /// @param table has only the columns that the query needs, in the order of the cursor
    /// @param budget check it every few thousand rows
    Cursor scan(Table table, VShardSet vshards, Budget budget);

    /// Lists rows, and may leave out those that a filter does not need.
    default Cursor scan(Table table, VShardSet vshards, ScanFilter filter, Budget budget) {
        return scan(table, vshards, budget);
    }

    /// Lists rows. An engine with indexes may also leave out the rows outside these ranges.
    default Cursor scan(
            Table table,
            VShardSet vshards,
            ScanFilter filter,
            List<ColumnRanges> ranges,
            Budget budget) {
        return scan(table, vshards, filter, budget);
    }

    /// Lists rows for an engine whose indexes have an order.
    default Cursor scan(
            Table table,
            VShardSet vshards,
            ScanFilter filter,
            List<ColumnRanges> ranges,
            FirstRows first,
            Budget budget) {
        return scan(table, vshards, filter, ranges, budget);
    }

    /// Whether all rows of a table, in any vShard, follow its [Table#layout]. If not, queries ask
    /// all vShards, and joins move rows.
    ///
    /// @param vshards those that this view may read
    default boolean isPlaced(Table table, VShardSet vshards) {
        return true;
    }

    /// A position among rows, at first before them.
    interface Cursor extends RowValues {
        /// Moves to the next row; false at the end.
        boolean next();
    }

    /// A cursor over rows with at least the columns of a table, for a simple engine.
    static Cursor cursorOf(Table table, Iterator<Row> rows, Budget budget) {
        return new Cursor() {
            private @Nullable Row row;

            @Override
            public boolean next() {
                budget.check();
                row = rows.hasNext() ? rows.next() : null;
                return row != null;
            }

            @Override
            public @Nullable Object get(int column) {
                return Objects.requireNonNull(row).get(table.columns().get(column).name());
            }
        };
    }
}

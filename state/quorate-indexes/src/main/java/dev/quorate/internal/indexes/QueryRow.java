package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The present row of a query, in the columns that it has asked for. Each is converted once.
final class QueryRow implements RowValues {
    private final List<Column> columns;
    private final StoredRow.Unfit unfit;
    private final @Nullable Object[] values;
    private final BitSet known = new BitSet();
    private @Nullable TableRow row;
    private String index = "";

    QueryRow(Table asked, UnfitValues unfitValues, Budget budget) {
        columns = asked.columns();
        values = new @Nullable Object[columns.size()];
        unfit =
                (one, column, cause) ->
                        budget.report(
                                new TableScan(
                                        asked.name(),
                                        index,
                                        0,
                                        unfitValues.addForQuery(one, column, cause)));
    }

    /// @param chosenBy see [TableScan#index]
    void moveTo(TableRow next, String chosenBy) {
        row = next;
        index = chosenBy;
        known.clear();
    }

    @Override
    public @Nullable Object get(int column) {
        if (!known.get(column)) {
            values[column] = Objects.requireNonNull(row).get(columns.get(column), unfit);
            known.set(column);
        }
        return values[column];
    }

    @Override
    public int nanosOf(int column) {
        return Objects.requireNonNull(row).nanosOf(columns.get(column));
    }
}

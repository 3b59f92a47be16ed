package dev.quorate.internal.indexes;

import dev.quorate.tables.Column;
import dev.quorate.tables.Tuple;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An entity of which an index has some columns. It is read only for the others (rule P4).
final class CoveredRow implements TableRow {
    private final List<Column> columns;
    private final String key;
    private final Tuple values;
    private final Function<String, @Nullable StoredRow> entities;
    private @Nullable StoredRow stored;

    /// @param values of the columns
    CoveredRow(
            List<Column> columns,
            String key,
            Tuple values,
            Function<String, @Nullable StoredRow> entities) {
        this.columns = columns;
        this.key = key;
        this.values = values;
        this.entities = entities;
    }

    @Override
    public @Nullable Object get(Column column, StoredRow.Unfit unfit) {
        int at = positionOf(column);
        if (at >= 0) {
            return values.get(at);
        }
        return column.name().equals(Column.KEY) ? key : stored().get(column, unfit);
    }

    @Override
    public int nanosOf(Column column) {
        int at = positionOf(column);
        return at >= 0 ? values.nanosOf(at) : stored().nanosOf(column);
    }

    private int positionOf(Column column) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(column.name())) {
                return i;
            }
        }
        return -1;
    }

    private StoredRow stored() {
        if (stored == null) {
            stored =
                    Objects.requireNonNull(
                            entities.apply(key),
                            "an indexed entity is missing: run `quorate check`");
        }
        return stored;
    }
}

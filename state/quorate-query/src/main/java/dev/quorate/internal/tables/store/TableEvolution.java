package dev.quorate.internal.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The rules of schema evolution: two declarations of a table may differ in which columns they
/// have, in their order, and in the scale of decimals. A mismatch is a [QueryFailure].
public final class TableEvolution {
    private static final int SHOWN_LENGTH_MAX = 600;

    private TableEvolution() {}

    public static Map<String, Column> byName(Table table) {
        Map<String, Column> columns = new LinkedHashMap<>();
        table.columns().forEach(column -> columns.put(column.name(), column));
        return columns;
    }

    private static boolean isCompatible(Column stored, Column used) {
        return stored.equals(used)
                || (stored.type() == ValueType.DECIMAL && used.type() == ValueType.DECIMAL);
    }

    /// Whether the stored table has the placement and all columns of another one, at least as wide.
    public static boolean covers(Table stored, Table used) {
        Map<String, Column> columns = byName(stored);
        return stored.placement().equals(used.placement())
                && used.columns().stream()
                        .allMatch(column -> {
                            Column known = columns.get(column.name());
                            return known != null
                                    && isCompatible(known, column)
                                    && known.size() >= column.size();
                        });
    }

    public static void requireColumns(Table stored, Table used) {
        Map<String, Column> columns = byName(stored);
        for (Column column : used.columns()) {
            Column known = columns.getOrDefault(column.name(), column);
            if (!isCompatible(known, column)) {
                throw mismatch(
                        stored, used, known.describe() + " cannot become " + column.describe());
            }
        }
    }

    public static void requirePlacement(Table stored, Table used) {
        if (!stored.placement().equals(used.placement())) {
            throw mismatch(stored, used, "the placement cannot change");
        }
    }

    /// The columns of both tables, with the placement of the second one.
    public static Table union(Table stored, Table used) {
        requireColumns(stored, used);
        Map<String, Column> columns = byName(stored);
        used.columns()
                .forEach(column -> columns.merge(column.name(), column, TableEvolution::wider));
        return new Table(used.name(), List.copyOf(columns.values()), used.placement());
    }

    public static Column wider(Column one, Column other) {
        return other.size() > one.size() ? other : one;
    }

    public static QueryFailure mismatch(Table stored, Table used, String cause) {
        return QueryFailure.permanent(
                Outcome.Code.REFUSED,
                "the table is stored as "
                        + shown(stored)
                        + ", but used as "
                        + shown(used)
                        + ": "
                        + cause
                        + ". Use the stored declaration, or rewrite the table (docs/queries.md)");
    }

    private static String shown(Table table) {
        String text = table.describe();
        return text.length() <= SHOWN_LENGTH_MAX
                ? text
                : text.substring(0, SHOWN_LENGTH_MAX / 2)
                        + " ... "
                        + text.substring(text.length() - SHOWN_LENGTH_MAX / 2);
    }
}

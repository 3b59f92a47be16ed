package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One key of an order. NaN and null come last in both directions.
public record SortKey(String column, boolean isDescending) {
    /// The least value first.
    public static SortKey ascending(String column) {
        return new SortKey(column, /* isDescending= */ false);
    }

    /// The greatest value first.
    public static SortKey descending(String column) {
        return new SortKey(column, /* isDescending= */ true);
    }

    /// The total order of rows with these columns: by the keys, and then by all other ordered
    /// columns, the row's key first (rule Q9).
    public static Comparator<RowValues> order(List<SortKey> keys, List<Column> columns) {
        int[] order = positions(keys, columns);
        int[] signs = new int[order.length];
        boolean[] isInteger = new boolean[order.length];
        for (int i = 0; i < order.length; i++) {
            signs[i] = i < keys.size() && keys.get(i).isDescending ? -1 : 1;
            isInteger[i] = columns.get(order[i]).type() == ValueType.LONG;
        }
        return (left, right) -> {
            for (int i = 0; i < order.length; i++) {
                int at = order[i];
                int result =
                        isInteger[i] && !left.isNull(at) && !right.isNull(at)
                                ? signs[i]
                                        * Integer.signum(
                                                Long.compare(left.getLong(at), right.getLong(at)))
                                : compare(left.get(at), right.get(at), signs[i]);
                if (result != 0) {
                    return result;
                }
            }
            return 0;
        };
    }

    /// The columns that [#order] compares, in that sequence.
    static int[] positions(List<SortKey> keys, List<Column> columns) {
        int[] order = new int[keys.size() + columns.size()];
        boolean[] isTaken = new boolean[columns.size()];
        int count = 0;
        for (SortKey key : keys) {
            order[count] = Evaluator.of(Expr.column(key.column), columns).requireOrdered().column();
            isTaken[order[count++]] = true;
        }
        for (boolean takesKeys : List.of(true, false)) {
            for (int i = 0; i < columns.size(); i++) {
                if (!isTaken[i]
                        && columns.get(i).type().isOrdered()
                        && (!takesKeys || isKey(columns.get(i)))) {
                    isTaken[i] = true;
                    order[count++] = i;
                }
            }
        }
        return Arrays.copyOf(order, count);
    }

    /// Whether a column has the keys of a table or of its elements, perhaps under a prefix.
    static boolean isKey(Column column) {
        String name = column.name().substring(column.name().lastIndexOf('.') + 1);
        return name.equals(Column.KEY) || name.equals(Column.ELEMENT);
    }

    private static int compare(@Nullable Object left, @Nullable Object right, int sign) {
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        }
        boolean hasNaN =
                left instanceof Double a && right instanceof Double b && (a.isNaN() || b.isNaN());
        return (hasNaN ? 1 : sign) * Integer.signum(Values.compare(left, right));
    }
}

package dev.quorate.tables.relation;

import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import java.math.BigDecimal;
import java.util.List;

/// The columns by which rows are grouped, joined or partitioned.
final class KeyColumns {
    /// Lists of a spill buffer into which rows are divided.
    static final int BUCKETS = 16;

    private final int[] positions;

    KeyColumns(List<String> names, List<Column> columns) {
        positions =
                names.stream()
                        .mapToInt(name ->
                                Evaluator.of(Expr.column(name), columns).requireOrdered().column())
                        .toArray();
    }

    /// The key of a row for a hash table: a [Tuple], or the value itself if there is one.
    Object of(RowValues row) {
        Object single = positions.length == 1 ? Values.canonical(row.get(positions[0])) : null;
        return single == null ? tuple(row) : single;
    }

    Tuple tuple(RowValues row) {
        return Tuple.copyOf(i -> Values.canonical(row.get(positions[i])), positions.length);
    }

    /// The key as a result shows it: decimals keep their scale.
    Tuple shown(RowValues row) {
        return Tuple.copyOf(
                i -> {
                    Object value = row.get(positions[i]);
                    return value instanceof BigDecimal ? value : Values.canonical(value);
                },
                positions.length);
    }

    /// The shown key after a further row of its group. Of equal decimals it has the one with the
    /// largest scale, so that the order of rows does not matter.
    Tuple widened(Tuple key, RowValues row) {
        for (int i = 0; i < positions.length; i++) {
            if (hasLargerScale(row, key, i)) {
                return Tuple.copyOf(
                        at -> hasLargerScale(row, key, at) ? row.get(positions[at]) : key.get(at),
                        positions.length);
            }
        }
        return key;
    }

    private boolean hasLargerScale(RowValues row, Tuple key, int at) {
        return key.get(at) instanceof BigDecimal known
                && row.get(positions[at]) instanceof BigDecimal next
                && next.scale() > known.scale();
    }

    boolean hasNull(RowValues row) {
        for (int position : positions) {
            if (row.isNull(position)) {
                return true;
            }
        }
        return false;
    }

    /// The bucket of a row; independent of its partition, and of its bucket at other depths.
    int bucketOf(RowValues row, int depth) {
        return (int) Long.remainderUnsigned(Hash64.of(depth + 1L, tuple(row).encode()), BUCKETS);
    }
}

package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys that a query needs, from its conditions on `_key` and from an order by `_key`. Each
/// vShard stores its entities in the order of their keys, so a scan skips the others.
final class KeyRange {
    /// No key in UTF-8 has this byte.
    private static final int BEHIND_ALL = 0xff;

    static final KeyRange ALL = new KeyRange(null, null, FirstRows.ANY, -1);

    /// Inclusive; null for no bound.
    private final @Nullable String least;

    private final @Nullable String most;
    private final FirstRows first;

    /// Of the key in the rows of `first`; -1 unless these are in the order of their keys.
    private final int position;

    private KeyRange(@Nullable String least, @Nullable String most, FirstRows first, int position) {
        this.least = least;
        this.most = most;
        this.first = first;
        this.position = position;
    }

    static KeyRange of(Table asked, List<ColumnRanges> conditions, FirstRows first) {
        String least = null;
        String most = null;
        for (ColumnRanges one : conditions) {
            if (asked.columns().get(one.column()).name().equals(Column.KEY)) {
                least = outermost(one.ranges(), ColumnRanges.Range::least, -1);
                most = outermost(one.ranges(), ColumnRanges.Range::most, 1);
            }
        }
        FirstRows.Key key = first.keys().isEmpty() ? null : first.keys().getFirst();
        boolean isByKey =
                key != null
                        && !key.isDescending()
                        && asked.columns().get(key.column()).name().equals(Column.KEY);
        return new KeyRange(least, most, first, key != null && isByKey ? key.position() : -1);
    }

    private static @Nullable String outermost(
            List<ColumnRanges.Range> ranges,
            Function<ColumnRanges.Range, @Nullable Object> bound,
            int sign) {
        String outermost = null;
        for (ColumnRanges.Range range : ranges) {
            if (!(bound.apply(range) instanceof String next)) {
                return null;
            }
            outermost =
                    outermost == null || sign * Integer.signum(next.compareTo(outermost)) > 0
                            ? next
                            : outermost;
        }
        return outermost;
    }

    /// Whether conditions limit it.
    boolean isBounded() {
        return least != null || most != null;
    }

    boolean contains(String key) {
        return (least == null || key.compareTo(least) >= 0)
                && (most == null || key.compareTo(most) <= 0);
    }

    /// How many rows of one vShard the query may need.
    long rowsMax() {
        return position < 0 ? Long.MAX_VALUE : first.limit() + 1;
    }

    /// No needed key is before these bytes.
    Bytes from() {
        String after = keyIn(first.after());
        String start =
                after == null || (least != null && least.compareTo(after) > 0) ? least : after;
        return start == null ? Bytes.EMPTY : Bytes.utf8(sameInBothOrders(start));
    }

    /// Each key that is still needed is before these bytes.
    Bytes to() {
        String last = keyIn(first.last().get());
        String end = last == null || (most != null && most.compareTo(last) < 0) ? most : last;
        String start = end == null ? "" : sameInBothOrders(end);
        byte[] bytes = Bytes.utf8(start).toByteArray();
        return new BytesWriter()
                .raw(bytes, bytes.length)
                .u8(start.equals(end) ? 0 : BEHIND_ALL)
                .finish();
    }

    private @Nullable String keyIn(@Nullable Tuple row) {
        return row == null || position < 0 ? null : (String) row.get(position);
    }

    /// Queries compare strings as UTF-16 and rows are sorted as UTF-8, which differ from U+D800 on.
    private static String sameInBothOrders(String bound) {
        return bound.substring(
                0, (int) bound.chars().takeWhile(unit -> unit < Character.MIN_SURROGATE).count());
    }
}

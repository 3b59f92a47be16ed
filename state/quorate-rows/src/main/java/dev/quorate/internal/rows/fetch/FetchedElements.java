package dev.quorate.internal.rows.fetch;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowQuery;
import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The stored elements under one stamp, as far as a transaction has fetched them. Each further
/// fetch is larger, so a few elements cost a few rows, and all of them a few round trips.
final class FetchedElements {
    private static final int FIRST_PAGE = 16;
    private static final int PAGE_MAX = 8_192;

    private final int slot;
    private final Bytes start;
    private final Bytes end;
    private final Consumer<RowQuery.Page> fetch;
    private final TreeMap<Bytes, Bytes> rows = new TreeMap<>(RowOrder.UNSIGNED);

    /// Ranges whose rows are all known, from start to end. They do not touch.
    private final TreeMap<Bytes, Bytes> known = new TreeMap<>(RowOrder.UNSIGNED);

    private Bytes lastMiss;
    private long misses;

    /// @param fetch asks the group, and passes the reply to [#put] and [#cover]
    FetchedElements(int slot, Bytes start, Bytes end, Consumer<RowQuery.Page> fetch) {
        this.slot = slot;
        this.start = start;
        this.end = end;
        this.fetch = fetch;
        lastMiss = start;
    }

    int slot() {
        return slot;
    }

    void put(Bytes row, Bytes value) {
        rows.put(row, value);
    }

    /// All rows of a range are known now.
    void cover(Bytes from, Bytes to) {
        Map.Entry<Bytes, Bytes> before = known.floorEntry(from);
        Bytes first = before != null && !isBefore(before.getValue(), from) ? before.getKey() : from;
        Map.Entry<Bytes, Bytes> last = known.floorEntry(to);
        known.subMap(first, true, to, true).clear();
        known.put(first, last != null && isBefore(to, last.getValue()) ? last.getValue() : to);
    }

    /// Frees the memory; rows are fetched again when they are needed.
    void evict() {
        if (!rows.isEmpty()) {
            rows.clear();
            known.clear();
        }
    }

    @Nullable Bytes get(Bytes row) {
        Map.Entry<Bytes, Bytes> range = known.floorEntry(row);
        if (range == null || !isBefore(row, range.getValue())) {
            misses++;
            int count = Math.clamp(misses * misses / 4, 1, PAGE_MAX);
            if (count == 1) {
                fetch(row, RowOrder.after(row), /* isBackward= */ false, 1);
            } else if (isBefore(row, lastMiss)) {
                fetch(
                        range == null ? start : range.getValue(),
                        RowOrder.after(row),
                        /* isBackward= */ true,
                        count);
            } else {
                fetch(
                        row,
                        Objects.requireNonNullElse(known.higherKey(row), end),
                        /* isBackward= */ false,
                        count);
            }
            lastMiss = row;
        }
        return rows.get(row);
    }

    /// As [Engine#scan]. The visitor may fetch or evict rows, so each step looks them up again.
    void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes at = from;
        int count = FIRST_PAGE;
        while (isBefore(at, to)) {
            Map.Entry<Bytes, Bytes> range = known.floorEntry(at);
            Map.Entry<Bytes, Bytes> row = rows.ceilingEntry(at);
            if (range == null || !isBefore(at, range.getValue())) {
                fetch(at, to, /* isBackward= */ false, count);
                count = Math.min(PAGE_MAX, 4 * count);
            } else if (row == null || !isBefore(row.getKey(), range.getValue())) {
                at = range.getValue();
            } else if (isBefore(row.getKey(), to) && visitor.row(row.getKey(), row.getValue())) {
                at = RowOrder.after(row.getKey());
            } else {
                return;
            }
        }
    }

    /// As [#scan], from the last row to the first.
    void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes at = to;
        int count = FIRST_PAGE;
        while (isBefore(from, at)) {
            Map.Entry<Bytes, Bytes> range = known.lowerEntry(at);
            Map.Entry<Bytes, Bytes> row = rows.lowerEntry(at);
            if (range == null || isBefore(range.getValue(), at)) {
                fetch(from, at, /* isBackward= */ true, count);
                count = Math.min(PAGE_MAX, 4 * count);
            } else if (row == null || isBefore(row.getKey(), range.getKey())) {
                at = range.getKey();
            } else if (!isBefore(row.getKey(), from) && visitor.row(row.getKey(), row.getValue())) {
                at = row.getKey();
            } else {
                return;
            }
        }
    }

    private void fetch(Bytes from, Bytes to, boolean isBackward, int count) {
        fetch.accept(
                new RowQuery.Page(slot, Rows.suffix(from), Rows.suffix(to), isBackward, count));
    }

    private static boolean isBefore(Bytes one, Bytes other) {
        return Bytes.compareUnsigned(one, other) < 0;
    }
}

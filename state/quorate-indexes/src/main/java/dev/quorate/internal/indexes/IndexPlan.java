package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.internal.tables.FirstRows;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The terms of one ordered index that a query needs. Equality on its first columns gives prefixes.
/// Behind each prefix, the next column has ranges, and the terms may be in the order of the query.
final class IndexPlan {
    /// A further column is not used if its values would multiply the prefixes beyond this.
    private static final int PREFIXES_MAX = 1_024;

    /// The terms from `from` on, until they are behind all that begin with `through`.
    record Span(IndexTerm prefix, BytesRef from, BytesRef through) {}

    final ColumnIndex index;

    /// The columns whose conditions it uses.
    final Set<Column> used = new HashSet<>();

    private final Map<Column, List<ColumnRanges.Range>> conditions;
    private final FirstRows first;

    /// How many of the first columns are equal to constants.
    private int equalColumns;

    /// The keys of the order that the columns behind the prefix follow.
    private final List<FirstRows.Key> order = new ArrayList<>();

    /// By the position in `order`, the keys with the exact values of times.
    private final Map<Integer, FirstRows.Key> exactTimes = new HashMap<>();

    /// Set if the order continues with `_key`, as the terms do.
    private FirstRows.@Nullable Key byKey;

    /// @param asked the table to which the conditions and the order refer
    IndexPlan(
            ColumnIndex index,
            Table asked,
            Map<Column, List<ColumnRanges.Range>> conditions,
            FirstRows first) {
        this.index = index;
        this.first = first;
        this.conditions = conditions;
        long prefixes = 1;
        for (Column column : index.columns()) {
            List<ColumnRanges.Range> own = conditions.get(column);
            if (own == null
                    || (equalColumns > 0
                            && prefixes * own.size() > Math.max(prefixes, PREFIXES_MAX))) {
                break;
            }
            used.add(column);
            if (!own.stream().allMatch(range -> isPoint(column, range))
                    || index.table().hasNanos(column)) {
                break;
            }
            prefixes *= own.size();
            equalColumns++;
        }
        matchOrder(asked);
    }

    /// The ranges of each column that may have a value, each once.
    static Map<Column, List<ColumnRanges.Range>> conditionsOf(
            Table asked, List<ColumnRanges> ranges) {
        Map<Column, List<ColumnRanges.Range>> conditions = new HashMap<>();
        for (ColumnRanges one : ranges) {
            Set<ColumnRanges.Range> own = new LinkedHashSet<>(one.ranges());
            own.removeIf(range -> compareBounds(range) > 0);
            conditions.put(asked.columns().get(one.column()), List.copyOf(own));
        }
        return conditions;
    }

    /// Negative if a bound is missing.
    private static int compareBounds(ColumnRanges.Range range) {
        Object least = range.least();
        Object most = range.most();
        // a comparison with a floating-point number rounds, so it is not transitive
        return least == null
                        || most == null
                        || (least instanceof Double) != (most instanceof Double)
                ? -1
                : Values.compare(least, most);
    }

    /// Whether a range is one value, which has a term of its own.
    static boolean isPoint(Column column, ColumnRanges.Range range) {
        return compareBounds(range) == 0 && IndexTerm.EMPTY.with(column, range.least()).isExact();
    }

    private void matchOrder(Table asked) {
        List<Column> rest = index.columns().subList(equalColumns, index.columns().size());
        for (FirstRows.Key key : first.keys()) {
            Column column = asked.columns().get(key.column());
            if (repeatsTime(column, key)) {
                exactTimes.put(order.size() - 1, key);
            } else if (order.size() < rest.size()
                    && column.equals(rest.get(order.size()))
                    && (order.isEmpty() || key.isDescending() == isDescending())) {
                order.add(key);
            } else if (!isConstant(column, key)) {
                byKey =
                        order.size() == rest.size()
                                        && column.name().equals(Column.KEY)
                                        && !key.isDescending()
                                ? key
                                : null;
                return;
            }
        }
    }

    private boolean repeatsTime(Column column, FirstRows.Key key) {
        return !order.isEmpty()
                && order.getLast().column() == key.column()
                && key.isDescending() == isDescending()
                && index.table().hasNanos(column);
    }

    /// Whether all needed rows, and the row before them, have one value in a column.
    private boolean isConstant(Column column, FirstRows.Key key) {
        List<ColumnRanges.Range> own = conditions.getOrDefault(column, List.of());
        Tuple after = first.after();
        if (own.size() != 1 || !index.columns().subList(0, equalColumns).contains(column)) {
            return false;
        }
        Object constant = own.getFirst().least();
        Object before = after == null ? constant : after.get(key.position());
        return before != null && constant != null && Values.compare(before, constant) == 0;
    }

    /// For how many keys of the query's order it can skip terms.
    int orderedKeys() {
        return order.size() + (byKey == null ? 0 : 1);
    }

    /// How many terms the query reads if all pass its filter: its rows, the one before them, and
    /// the one that ends the walk.
    long termsNeeded() {
        return orderedKeys() == 0 ? Long.MAX_VALUE : first.limit() + 2;
    }

    /// Whether its entries have all columns of a table that a query has asked for.
    boolean covers(Table asked) {
        int values = 0;
        for (Column column : asked.columns()) {
            if (index.columns().contains(column)) {
                values++;
            } else if (!column.name().equals(Column.KEY)) {
                return false;
            }
        }
        // a scan gives the keys without decoding an entity
        return values > 0 && !index.hasList();
    }

    boolean isDescending() {
        return !order.isEmpty() && order.getFirst().isDescending();
    }

    /// In the order of the terms. They may overlap.
    List<Span> spans(TermLayout layout) {
        List<IndexTerm> prefixes = List.of(layout.terms(isDescending()));
        for (Column column : index.columns().subList(0, equalColumns)) {
            Set<IndexTerm> longer = new LinkedHashSet<>();
            for (IndexTerm start : prefixes) {
                rangesOf(column).forEach(range -> longer.add(start.with(column, range.least())));
            }
            prefixes = List.copyOf(longer);
        }
        List<Span> spans = new ArrayList<>();
        for (IndexTerm prefix : prefixes) {
            if (used.size() == equalColumns) {
                spans.add(spanOf(prefix, prefix, prefix));
                continue;
            }
            Column column = index.columns().get(equalColumns);
            for (ColumnRanges.Range range : rangesOf(column)) {
                Object start = isDescending() ? range.most() : range.least();
                Object end = isDescending() ? range.least() : range.most();
                spans.add(
                        spanOf(
                                prefix,
                                start == null
                                        ? prefix.withAnyValue()
                                        : prefix.with(column, start, /* isStart= */ true),
                                end == null
                                        ? prefix.withAnyValue()
                                        : prefix.with(column, end, /* isStart= */ false)));
            }
        }
        spans.sort(Comparator.comparing(Span::from));
        return spans;
    }

    private List<ColumnRanges.Range> rangesOf(Column column) {
        return conditions.getOrDefault(column, List.of());
    }

    private Span spanOf(IndexTerm prefix, IndexTerm from, IndexTerm through) {
        Tuple after = first.after();
        BytesRef resumed =
                after == null ? from.bytes() : positionOf(prefix, after, /* isStart= */ true);
        return new Span(
                prefix,
                resumed.compareTo(from.bytes()) > 0 ? resumed : from.bytes(),
                through.bytes());
    }

    /// Whether a term of a span, and so each later one, is behind all rows that the query still
    /// needs.
    boolean isPast(Span span, Bytes term) {
        Tuple last = orderedKeys() == 0 ? null : first.last().get();
        return last != null
                && IndexTerm.isBehind(
                        new BytesRef(term.toByteArray()),
                        positionOf(span.prefix(), last, /* isStart= */ false));
    }

    private BytesRef positionOf(IndexTerm prefix, Tuple row, boolean isStart) {
        IndexTerm term = prefix;
        for (int i = 0; i < order.size(); i++) {
            Column column = index.columns().get(equalColumns + i);
            Object value = row.get(order.get(i).position());
            term = term.with(column, value, isStart);
            if (value instanceof Long millis && index.table().hasNanos(column)) {
                FirstRows.Key key = exactTimes.get(i);
                term =
                        key != null && row.get(key.position()) instanceof BigDecimal exact
                                ? term.withNanos(ComponentValues.nanosIn(exact, millis))
                                : term.asPrefix();
            }
        }
        return term.isExact() && byKey != null && row.get(byKey.position()) instanceof String key
                ? term.withKey(key)
                : term.bytes();
    }
}

package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes the rows of an engine and changes that it does not have yet to a visitor, in their common
/// order.
public final class RowMerge implements Engine.Visitor {
    private final Comparator<Bytes> order;
    private final Iterator<Map.Entry<Bytes, Optional<Bytes>>> changes;
    private final Engine.Visitor visitor;
    private Map.@Nullable Entry<Bytes, Optional<Bytes>> next;
    private boolean isEnded;

    private RowMerge(
            Comparator<Bytes> order,
            NavigableMap<Bytes, Optional<Bytes>> changes,
            Engine.Visitor visitor) {
        this.order = order;
        this.changes = changes.entrySet().iterator();
        this.visitor = visitor;
        advance();
    }

    /// The rows of an engine with changes, as a source.
    ///
    /// @param changes gives the present ones, as for [#scan]
    public static RowSource over(
            RowSource engine, Supplier<NavigableMap<Bytes, Optional<Bytes>>> changes) {
        return over(engine, key -> changes.get().get(key), changes);
    }

    /// @param changeOf gives one of the changes without their order; null for none
    static RowSource over(
            RowSource engine,
            Function<Bytes, @Nullable Optional<Bytes>> changeOf,
            Supplier<NavigableMap<Bytes, Optional<Bytes>>> changes) {
        return new RowSource() {
            @Override
            public @Nullable Bytes get(Bytes key) {
                Optional<Bytes> change = changeOf.apply(key);
                return change == null ? engine.get(key) : change.orElse(null);
            }

            @Override
            public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
                RowMerge.scan(engine, changes.get(), from, to, visitor);
            }

            @Override
            public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
                RowMerge.scanBack(engine, changes.get(), from, to, visitor);
            }
        };
    }

    /// Visits rows as [Engine#scan].
    ///
    /// @param changes empty values for removed rows; sorted by [RowOrder#UNSIGNED]
    public static void scan(
            RowSource engine,
            NavigableMap<Bytes, Optional<Bytes>> changes,
            Bytes from,
            Bytes to,
            Engine.Visitor visitor) {
        if (RowOrder.UNSIGNED.compare(from, to) < 0) {
            RowMerge merge =
                    new RowMerge(RowOrder.UNSIGNED, changes.subMap(from, true, to, false), visitor);
            engine.scan(from, to, merge);
            merge.visitBefore(null);
        }
    }

    /// Visits rows as [Engine#scanBack].
    ///
    /// @param changes as for [#scan]
    public static void scanBack(
            RowSource engine,
            NavigableMap<Bytes, Optional<Bytes>> changes,
            Bytes from,
            Bytes to,
            Engine.Visitor visitor) {
        if (RowOrder.UNSIGNED.compare(from, to) < 0) {
            RowMerge merge =
                    new RowMerge(
                            RowOrder.UNSIGNED.reversed(),
                            changes.subMap(from, true, to, false).descendingMap(),
                            visitor);
            engine.scanBack(from, to, merge);
            merge.visitBefore(null);
        }
    }

    @Override
    public boolean row(Bytes key, Bytes value) {
        visitBefore(key);
        if (!isEnded && next != null && next.getKey().equals(key)) {
            visitNext(next);
        } else if (!isEnded) {
            isEnded = !visitor.row(key, value);
        }
        return !isEnded;
    }

    /// Visits the changed rows before a key; null for all.
    private void visitBefore(@Nullable Bytes key) {
        while (!isEnded && next != null && (key == null || order.compare(next.getKey(), key) < 0)) {
            visitNext(next);
        }
    }

    private void visitNext(Map.Entry<Bytes, Optional<Bytes>> change) {
        Optional<Bytes> value = change.getValue();
        if (value.isEmpty()) {
            visitor.passed(1);
        }
        isEnded = value.isPresent() && !visitor.row(change.getKey(), value.get());
        advance();
    }

    private void advance() {
        next = changes.hasNext() ? changes.next() : null;
    }
}

package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lists the rows of a table for a query, and reports them to its receipt.
final class TableCursor implements Scannable.Cursor {
    private static final int PAGE_ROWS = 256;

    /// Reads entities a few at a time.
    interface Pages {
        /// The next ones, perhaps none; null at the end.
        @Nullable List<StoredRow> next();
    }

    /// Entities that were chosen in one way.
    ///
    /// @param index see [TableScan#index]
    record Source(String index, Pages pages) {}

    private final StoredTable stored;
    private final Queue<Source> sources;
    private final Budget budget;
    private final LongConsumer spent;
    private final QueryRow row;
    private final Queue<StoredRow> entities = new ArrayDeque<>();
    private final Queue<StoredRow> elements = new ArrayDeque<>();
    private String index = "";

    /// Where the elements of the first entity continue; null at their start.
    private @Nullable Bytes afterElement;

    /// @param spent receives the cost of the rows; see [IndexedView#spend]
    TableCursor(
            StoredTable stored,
            QueryRow row,
            List<Source> sources,
            Budget budget,
            LongConsumer spent) {
        this.spent = spent;
        this.stored = stored;
        this.row = row;
        this.sources = new ArrayDeque<>(sources);
        this.budget = budget;
    }

    /// The entities of some vShards in a range of keys.
    static Source all(StoredTable stored, VShardSet vshards, KeyRange range) {
        int pageRows = (int) Math.min(PAGE_ROWS, range.rowsMax());
        return new Source(
                range.isBounded() ? Column.KEY : "",
                new Pages() {
                    private int vshard = vshards.next(0);
                    private @Nullable Bytes after;

                    @Override
                    public @Nullable List<StoredRow> next() {
                        if (vshard < 0) {
                            return null;
                        }
                        StoredTable.Page page = stored.entities(vshard, after, range, pageRows);
                        after = page.last();
                        vshard = after == null ? vshards.next(vshard + 1) : vshard;
                        return page.rows();
                    }
                });
    }

    /// The entities with different keys, as far as these are in some vShards and in a range.
    ///
    /// @param keys gives null at the end
    static Source byKeys(
            StoredTable stored,
            Supplier<@Nullable String> keys,
            VShardSet vshards,
            KeyRange range) {
        return new Source(
                Column.KEY,
                () -> {
                    String key = keys.get();
                    if (key == null) {
                        return null;
                    }
                    StoredRow found =
                            range.contains(key) && vshards.contains(Table.vshardOf(key).value())
                                    ? stored.entity(key)
                                    : null;
                    return found == null ? List.of() : List.of(found);
                });
    }

    @Override
    public boolean next() {
        Queue<StoredRow> rows = stored.table().collection() == null ? entities : elements;
        while (rows.isEmpty()) {
            budget.check();
            if (!entities.isEmpty()) {
                StoredTable.Page page =
                        stored.elements(entities.element(), afterElement, PAGE_ROWS);
                afterElement = page.last();
                if (afterElement == null) {
                    entities.remove();
                }
                elements.addAll(page.rows());
                report(page.rows());
            } else if (sources.isEmpty()) {
                return false;
            } else {
                index = sources.element().index();
                List<StoredRow> page = sources.element().pages().next();
                if (page == null) {
                    sources.remove();
                } else {
                    entities.addAll(page);
                }
                report(entities);
            }
        }
        row.moveTo(rows.remove(), index);
        return true;
    }

    private void report(Collection<StoredRow> rows) {
        spent.accept(
                Math.max(
                        LaneIndexes.costOf(null),
                        rows.stream().mapToLong(LaneIndexes::costOf).sum()));
        budget.report(new TableScan(stored.table().declared().name(), index, rows.size(), ""));
    }

    @Override
    public @Nullable Object get(int column) {
        return row.get(column);
    }

    @Override
    public int nanosOf(int column) {
        return row.nanosOf(column);
    }
}

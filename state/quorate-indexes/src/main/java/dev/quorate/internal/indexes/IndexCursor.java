package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Lists the rows that a lookup finds, and then those of a scan of the other vShards.
final class IndexCursor implements Scannable.Cursor {
    private final IndexLookup.Hits hits;
    private final ColumnIndex index;
    private final String name;
    private final KeyRange range;
    private final QueryRow row;
    private final Scannable.Cursor rest;
    private final Function<String, @Nullable StoredRow> entities;

    /// Whether the values in the terms stand for those of the entities (rule P4).
    private final boolean isCompared;

    /// The value of the last term, and what it has. Many terms in a row have the same.
    private Bytes decoded = Bytes.EMPTY;

    private @Nullable Tuple values;
    private boolean hasEnded;

    /// @param row is also the row of `rest`
    IndexCursor(
            IndexedView view,
            IndexLookup.Hits hits,
            KeyRange range,
            QueryRow row,
            Scannable.Cursor rest,
            Budget budget) {
        this.hits = hits;
        this.range = range;
        this.row = row;
        this.rest = rest;
        index = hits.layout().index();
        name = index.columnNames();
        isCompared = view.isCompared(index);
        entities = key -> view.entity(index, key, budget);
        budget.report(new TableScan(index.table().declared().name(), name, 0, ""));
    }

    @Override
    public boolean next() {
        while (!hasEnded) {
            RecentTerms.Term term = hits.terms().get();
            hasEnded = term == null;
            TableRow found = term != null && range.contains(term.key()) ? rowOf(term) : null;
            if (found != null) {
                row.moveTo(found, name);
                return true;
            }
        }
        return rest.next();
    }

    private @Nullable TableRow rowOf(RecentTerms.Term term) {
        if (isCompared && !TermLayout.haveSameValues(term.value(), decoded)) {
            decoded = term.value();
            values = hits.layout().valuesIn(decoded);
        }
        return values == null
                ? entities.apply(term.key())
                : new CoveredRow(index.columns(), term.key(), values, entities);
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

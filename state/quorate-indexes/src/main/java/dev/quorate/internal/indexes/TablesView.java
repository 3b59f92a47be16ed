package dev.quorate.internal.indexes;

import dev.quorate.api.Outcome;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.tables.FirstRows;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The entities of a group at one moment, also as tables. Thread-safe.
final class TablesView extends FrozenEntities implements Scannable, Indexed {
    private final HostedTables host;
    private final UnfitValues unfit;
    private final ToLongFunction<String> counts;

    /// Null if the replica has no readable index.
    private final @Nullable IndexedView indexed;

    private final Map<String, SearchView> searches = new ConcurrentHashMap<>();

    /// @param counts of the stored entities, by type
    TablesView(
            FrozenEntities entities,
            HostedTables host,
            UnfitValues unfit,
            ToLongFunction<String> counts,
            Function<FrozenRows, @Nullable IndexedView> indexes) {
        super(entities);
        this.host = host;
        this.unfit = unfit;
        this.counts = counts;
        indexed = indexes.apply(rows());
    }

    /// An unknown table or column is an error, and never empty (rule X6). During a rollout, another
    /// replica may know it.
    private TableDefinition definitionOf(Table asked) {
        TableDefinition table = host.tables.get(asked.name());
        if (table == null) {
            throw unsupported(
                    "a node has no table %s, only %s: pass it to Entities.with on every node"
                            .formatted(asked.name(), new TreeSet<>(host.tables.keySet())));
        }
        List<Column> known = table.tableWithRecords().columns();
        for (Column column : asked.columns()) {
            if (!known.contains(column)) {
                throw unsupported(
                        "a node has the table %s, without the column %s: declare it on every node"
                                .formatted(table.table().describe(), column.describe()));
            }
        }
        return table;
    }

    private static QueryFailure unsupported(String sentence) {
        return QueryFailure.temporary(Outcome.Code.UNSUPPORTED, sentence);
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, Budget budget) {
        return scan(table, vshards, ScanFilter.NONE, budget);
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, ScanFilter filter, Budget budget) {
        return scan(table, vshards, filter, List.of(), budget);
    }

    @Override
    public Cursor scan(
            Table table,
            VShardSet vshards,
            ScanFilter filter,
            List<ColumnRanges> ranges,
            Budget budget) {
        return scan(table, vshards, filter, ranges, FirstRows.ANY, budget);
    }

    @Override
    public Cursor scan(
            Table table,
            VShardSet vshards,
            ScanFilter filter,
            List<ColumnRanges> ranges,
            FirstRows first,
            Budget budget) {
        StoredTable stored = new StoredTable(definitionOf(table), rows());
        KeyRange range = KeyRange.of(table, ranges, first);
        List<TableCursor.Source> sources = new ArrayList<>();
        VShardSet rest = vshards;
        List<String> given = filter.keys();
        if (given != null) {
            Queue<String> keys = new ArrayDeque<>(given);
            sources.add(TableCursor.byKeys(stored, Column.KEY, keys::poll, vshards, range));
            rest = VShardSet.NONE;
        } else if (indexed != null) {
            try {
                IndexLookup lookup =
                        IndexLookup.best(
                                indexed,
                                host.indexesOf(table),
                                table,
                                ranges,
                                first,
                                vshards,
                                budget);
                if (lookup != null
                        && !(range.isBounded()
                                && stored.hasFewer(IndexLookup.HITS_MIN, vshards, range))) {
                    sources.add(
                            TableCursor.byKeys(
                                    stored,
                                    lookup.plan().index.columnNames(),
                                    lookup.keys(budget),
                                    lookup.vshards(),
                                    range));
                    rest = vshards.minus(lookup.vshards());
                }
            } catch (IOException | QueryFailure failure) {
                requireDamage(indexed, failure);
            }
        }
        if (!rest.isEmpty()) {
            sources.add(TableCursor.all(stored, rest, range));
        }
        return new TableCursor(stored, new QueryRow(table, unfit, budget), sources, budget);
    }

    /// Before its first row, a lookup in a damaged index becomes a scan.
    private static void requireDamage(IndexedView view, Exception failure) {
        if (view.pinned.files().damage().isEmpty()) {
            throw failure instanceof IOException cause
                    ? new UncheckedIOException(cause)
                    : (QueryFailure) failure;
        }
    }

    /// No rule places entities but their keys.
    @Override
    public boolean isPlaced(Table table, VShardSet vshards) {
        return false;
    }

    @Override
    public Indexed forSearch(Table table, Column column, VShardSet vshards, Budget budget)
            throws IOException {
        ColumnIndex index = readyIndexOf(table, column, vshards);
        SearchView search = searches.get(index.field());
        if (search == null) {
            // without a lock, since it may yield
            SearchView own = open(index, table, _ -> true, budget);
            search = searches.putIfAbsent(index.field(), own);
            if (search == null) {
                search = own;
            } else {
                own.close();
            }
        }
        Objects.requireNonNull(indexed).reportUnfit(index, budget);
        return search.forBudget(budget, () -> {});
    }

    @Override
    public Indexed forRows(
            Table table,
            List<Column> columns,
            Predicate<RowValues> filter,
            VShardSet vshards,
            Budget budget)
            throws IOException {
        ColumnIndex index =
                columns.stream().map(one -> readyIndexOf(table, one, vshards)).toList().getFirst();
        Objects.requireNonNull(indexed).reportUnfit(index, budget);
        QueryRow values = new QueryRow(table, unfit, budget);
        Predicate<StoredRow> isNeeded =
                row -> {
                    values.moveTo(row, index.columnNames());
                    return vshards.contains(Table.vshardOf(row.key).value()) && filter.test(values);
                };
        SearchView own = open(index, table, isNeeded, budget);
        return own.forBudget(budget, own::close);
    }

    private SearchView open(
            ColumnIndex index, Table table, Predicate<StoredRow> isNeeded, Budget budget)
            throws IOException {
        IndexedView view = Objects.requireNonNull(indexed);
        Set<String> changed = view.changedIn(index);
        if (changed == null) {
            throw SearchView.behind(index);
        }
        return new SearchView(view, index, host.indexesOf(table), changed, isNeeded, unfit, budget);
    }

    private ColumnIndex readyIndexOf(Table table, Column column, VShardSet vshards) {
        TableDefinition definition = definitionOf(table);
        ColumnIndex index =
                host.indexesOf(table).stream()
                        .filter(one -> one.columns().contains(column))
                        .findFirst()
                        .orElse(null);
        if (index == null) {
            throw unsupported(
                    "a node has no index %s, which this search needs: declare the table with indexed(\"%s\") on every node"
                            .formatted(definition.nameOf(column), column.name()));
        }
        if (indexed == null || !indexed.readyIn(index, vshards).equals(vshards)) {
            long done = indexed == null ? 0 : indexed.progressOf(index).rows();
            throw QueryFailure.temporary(
                    Outcome.Code.CHANGE_UNDER_WAY,
                    "the index %s is being built, and a replica is at %d %%: retry later, and see `quorate health`"
                            .formatted(
                                    index.name(),
                                    Math.min(
                                            99,
                                            100
                                                    * done
                                                    / Math.max(
                                                            1,
                                                            counts.applyAsLong(
                                                                    index.table()
                                                                            .type()
                                                                            .name())))));
        }
        return index;
    }

    private static QueryFailure needsColumn() {
        return QueryFailure.permanent(
                Outcome.Code.INVALID,
                "each column of entities has its own index: call forSearch first");
    }

    @Override
    public IndexReader reader() {
        throw needsColumn();
    }

    @Override
    public FixedBitSet documents(LeafReaderContext segment, Table table, VShardSet vshards) {
        throw needsColumn();
    }

    @Override
    public Documents rows(LeafReaderContext segment, Table table) {
        throw needsColumn();
    }

    @Override
    protected void released() {
        searches.values().forEach(SearchView::close);
        if (indexed != null) {
            indexed.close();
        }
    }
}

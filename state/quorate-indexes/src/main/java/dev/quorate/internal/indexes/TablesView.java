package dev.quorate.internal.indexes;

import dev.quorate.api.Outcome;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.internal.tables.FirstRows;
import dev.quorate.internal.tables.relation.RowCondition;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The entities of a group at one moment, also as tables. Thread-safe, unless it is that of a
/// bounded query on the lane.
final class TablesView extends FrozenEntities implements Scannable, Indexed, LastWrites.OfRows {
    /// A scan seeks in each of its vShards.
    private static final int LANE_VSHARDS_MAX = 1;

    private final HostedTables host;
    private final UnfitValues unfit;
    private final ToLongFunction<String> counts;

    /// Null if the replica has no readable index.
    private final @Nullable IndexedView indexed;

    /// Null unless it is on the lane; see [ChangedValues#after].
    private final @Nullable LongFunction<Optional<List<ChangedValues.Change>>> changes;

    /// For a replica without indexes; see [IndexedView#spend].
    private long unitsLeft = IndexEnvironment.Pace.REAL.laneUnits();

    private final Map<String, SearchView> searches = new ConcurrentHashMap<>();

    /// @param counts of the stored entities, by type
    TablesView(
            FrozenEntities entities,
            HostedTables host,
            UnfitValues unfit,
            ToLongFunction<String> counts,
            @Nullable IndexedView indexed,
            @Nullable LongFunction<Optional<List<ChangedValues.Change>>> changes) {
        super(entities);
        this.host = host;
        this.unfit = unfit;
        this.counts = counts;
        this.indexed = indexed;
        this.changes = changes;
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
        for (Column column : asked.columns()) {
            if (!table.declared().columns().contains(column)
                    && !column.equals(EntitySource.RECORD)) {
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
        QueryRow row = new QueryRow(table, unfit, budget);
        List<String> given = filter.keys();
        if (given != null) {
            Queue<String> keys = new ArrayDeque<>(given);
            return new TableCursor(
                    stored,
                    row,
                    List.of(TableCursor.byKeys(stored, keys::poll, vshards, range)),
                    budget,
                    this::spend);
        }
        IndexLookup lookup =
                indexed == null
                        ? null
                        : IndexLookup.best(
                                indexed,
                                host.indexesOf(table),
                                table,
                                ranges,
                                first,
                                vshards,
                                rowsOf(stored.table()),
                                budget);
        IndexLookup.Hits hits =
                lookup == null || prefersKeys(lookup, stored, range) ? null : lookup.hits(budget);
        VShardSet rest = lookup == null || hits == null ? vshards : vshards.minus(lookup.vshards());
        if (changes != null && rest.size() > LANE_VSHARDS_MAX) {
            throw BoundedOperation.exceeded();
        }
        Cursor scan =
                new TableCursor(
                        stored,
                        row,
                        rest.isEmpty() ? List.of() : List.of(TableCursor.all(stored, rest, range)),
                        budget,
                        this::spend);
        return lookup == null || hits == null
                ? scan
                : new IndexCursor(lookup.view(), hits, range, row, scan, budget);
    }

    /// Whether a range of keys has so few rows that it is faster than a lookup. Counting them seeks
    /// in each vShard.
    private boolean prefersKeys(IndexLookup lookup, StoredTable stored, KeyRange range) {
        return changes == null
                && range.isBounded()
                && stored.hasFewer(IndexLookup.HITS_MIN, lookup.vshards(), range);
    }

    private long rowsOf(TableDefinition table) {
        return counts.applyAsLong(table.type().name());
    }

    private void spend(long units) {
        if (indexed != null) {
            indexed.spend(units);
        } else if (changes != null && (unitsLeft -= units) < 0) {
            throw BoundedOperation.exceeded();
        }
    }

    @Override
    public boolean isUnwritten(Bytes condition, long sinceIndex) {
        RowCondition rows = RowCondition.decode(condition);
        TableDefinition table = host.tables.get(rows.table().name());
        List<ChangedValues.Change> since =
                changes == null ? null : changes.apply(sinceIndex).orElse(null);
        if (since == null
                || table == null
                || table.collection() != null
                || !table.tableWithRecords().columns().containsAll(rows.table().columns())) {
            return false;
        }
        return since.stream()
                .filter(one -> one.name().type().equals(table.type().name()))
                .noneMatch(one ->
                        mayMeet(rows, table, one.name(), one.old())
                                || mayMeet(rows, table, one.name(), one.next()));
    }

    private static boolean mayMeet(
            RowCondition rows, TableDefinition table, EntityName name, EntityHead head) {
        if (head.isAbsent()) {
            return false;
        }
        StoredRow row = new StoredRow(table, name.key(), head);
        List<Column> columns = rows.table().columns();
        boolean[] isUnfit = {false};
        Tuple values =
                Tuple.copyOf(
                                i -> row.get(columns.get(i), (_, _, _) -> isUnfit[0] = true),
                                columns.size())
                        .withNanos(i -> row.nanosOf(columns.get(i)));
        try {
            return isUnfit[0] || rows.filter().test(columns).test(values);
        } catch (QueryFailure _) {
            return true;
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
        QueryRow values = new QueryRow(table, unfit, budget);
        String name = index.columnNames();
        Column key = Column.string(Column.KEY);
        Predicate<TableRow> isNeeded =
                row -> {
                    values.moveTo(row, name);
                    return vshards.contains(
                                    Table.vshardOf(String.valueOf(row.get(key, (_, _, _) -> {})))
                                            .value())
                            && filter.test(values);
                };
        SearchView own = open(index, table, isNeeded, budget);
        try {
            return own.forBudget(budget, own::close);
        } catch (IOException | RuntimeException failure) {
            own.close();
            throw failure;
        }
    }

    private SearchView open(
            ColumnIndex index, Table table, Predicate<TableRow> isNeeded, Budget budget)
            throws IOException {
        IndexedView view = Objects.requireNonNull(indexed);
        List<RecentDocuments.Difference> differences = view.differences(index, isNeeded, budget);
        if (differences == null) {
            throw SearchView.behind(index);
        }
        return new SearchView(
                view,
                index,
                differences,
                unfit,
                budget,
                (asked, vshards, ranges, own) ->
                        IndexLookup.best(
                                view,
                                host.indexesOf(table),
                                asked,
                                ranges,
                                FirstRows.ANY,
                                vshards,
                                rowsOf(index.table()),
                                own));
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
                                    Math.min(99, 100 * done / Math.max(1, rowsOf(index.table())))));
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

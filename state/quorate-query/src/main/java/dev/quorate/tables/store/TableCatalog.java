package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.TableEvolution;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/// Declares, lists and drops tables (ADR 50). Thread-safe.
///
/// A vShard accepts only a higher revision than its own. The next revision is first proposed to one
/// vShard, the arbiter, which makes that a compare-and-set. Only a revision that has been read back
/// is copied to the other vShards, so any client can finish the work of one that has crashed.
///
/// Methods throw a [QueryFailure] for a mismatch, and a [RejectedException] or [WriteFailed] if a
/// vShard is unavailable.
final class TableCatalog {
    private static final Duration SCAN_DEADLINE = Duration.ofMinutes(30);
    private static final Comparator<TableChange.Declare> OLDEST_FIRST =
            Comparator.comparingLong(one -> one.declaration().revision());

    private final TablePort port;
    private final Map<Table, CompletableFuture<Boolean>> declaring = new ConcurrentHashMap<>();

    TableCatalog(TablePort port) {
        this.port = port;
    }

    /// Makes every vShard admit a table.
    ///
    /// @param creates whether to create a table that does not exist
    /// @return false if it does not exist
    boolean declare(Table table, boolean creates) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<Boolean> other = declaring.putIfAbsent(table, ended);
        try {
            if (other != null) {
                var _ = port.scheduler().join(other); // instead of sending the same commands
            }
            return advance(table, creates);
        } finally {
            declaring.remove(table, ended);
            ended.complete(true);
        }
    }

    private boolean advance(Table table, boolean creates) {
        while (true) {
            TableChange.Declare newest = read(table.name());
            Declaration stored = newest.declaration();
            if (stored.revision() == 0) {
                List<Table> written = written(table.name());
                if (written.isEmpty() && !creates) {
                    return false;
                }
                propose(
                        stored.next(
                                table.placement().isEmpty()
                                        ? Declaration.Status.PLACED
                                        : Declaration.Status.VERIFYING,
                                adopted(written, table)));
            } else if (!stored.exists()) {
                spread(newest);
                if (!creates) {
                    return false;
                }
                propose(stored.next(Declaration.Status.PLACED, table));
            } else if (!TableEvolution.covers(stored.table(), table)) {
                TableEvolution.requirePlacement(stored.table(), table);
                propose(stored.next(stored.status(), TableEvolution.union(stored.table(), table)));
            } else {
                spread(newest);
                if (stored.status() != Declaration.Status.VERIFYING) {
                    return true;
                }
                // no vShard accepts unchecked rows any more, so this count is final
                propose(
                        stored.next(
                                misplaced(table) == 0
                                        ? Declaration.Status.PLACED
                                        : Declaration.Status.MISPLACED,
                                stored.table()));
            }
        }
    }

    /// The first declaration of a table, which must fit its rows from before cluster version 5.
    private Table adopted(List<Table> written, Table table) {
        if (written.isEmpty()) {
            return table;
        }
        written.forEach(one -> TableEvolution.requireColumns(one, table));
        if (written.stream()
                .noneMatch(one ->
                        one.placement().isEmpty() || one.placement().equals(table.placement()))) {
            TableEvolution.requirePlacement(written.getFirst(), table);
        }
        long misplaced = table.placement().isEmpty() ? 0 : misplaced(table);
        if (misplaced > 0) {
            throw TableEvolution.mismatch(
                    written.getFirst(),
                    table,
                    "the keys of " + misplaced + " rows have another placement");
        }
        Table all = table;
        for (Table one : written) {
            all = TableEvolution.union(one, all);
        }
        return all;
    }

    void drop(String name) {
        TableChange.Declare newest = read(name);
        Declaration first = newest.declaration();
        // a drop that has begun is finished; a table that is created after this drop stays
        long needed = Math.max(1, first.revision());
        while (newest.declaration().droppedAt() < needed) {
            propose(newest.declaration().dropped());
            newest = read(name);
        }
        spread(newest);
    }

    /// The tables that any vShard has, by name.
    List<Table> list() {
        Map<String, Table> tables = new TreeMap<>();
        for (Table one : written("")) {
            Map<String, Column> columns =
                    TableEvolution.byName(tables.getOrDefault(one.name(), one));
            one.columns()
                    .forEach(column -> columns.merge(column.name(), column, TableEvolution::wider));
            tables.put(
                    one.name(),
                    new Table(one.name(), List.copyOf(columns.values()), one.placement()));
        }
        port.gather(TableFunctions.DECLARED, "", TablePort.DEADLINE).stream()
                .sorted(OLDEST_FIRST)
                .map(TableChange.Declare::declaration)
                .filter(Declaration::exists)
                .forEach(one -> tables.put(one.table().name(), one.table()));
        return List.copyOf(tables.values());
    }

    private List<Table> written(String name) {
        return port.gather(TableFunctions.WRITTEN, name, TablePort.DEADLINE).stream()
                .sorted(Comparator.comparing(Table::describe))
                .toList();
    }

    private long misplaced(Table table) {
        return port.gather(TableFunctions.MISPLACED, table, SCAN_DEADLINE);
    }

    /// The newest revision, and the vShards that have it.
    private TableChange.Declare read(String name) {
        return port.gather(TableFunctions.DECLARED, name, TablePort.DEADLINE).stream()
                .max(OLDEST_FIRST)
                .orElseGet(() -> new TableChange.Declare(VShardSet.NONE, Declaration.none(name)));
    }

    private void propose(Declaration next) {
        if (next.exists()) {
            next.table().requireStorable();
        }
        store(next, List.of(new VShardId(port.vshards().next(0))));
    }

    private void spread(TableChange.Declare newest) {
        store(newest.declaration(), port.vshards().minus(newest.vshards()).toList());
    }

    private void store(Declaration declaration, List<VShardId> vshards) {
        List<Outcome> outcomes =
                CommandWindow.send(
                        port,
                        vshards.stream()
                                .map(vshard ->
                                        new TableCommand(
                                                ClusterVersion.V5,
                                                vshard,
                                                List.of(
                                                        new TableChange.Declare(
                                                                VShardSet.of(List.of(vshard)),
                                                                declaration))))
                                .toList());
        List<WriteFailed.Part> failed =
                IntStream.range(0, vshards.size())
                        .mapToObj(i ->
                                new WriteFailed.Part(
                                        vshards.get(i),
                                        List.of(),
                                        CommandWindow.checked(outcomes.get(i))))
                        .filter(part -> !(part.outcome() instanceof Outcome.Applied))
                        .toList();
        if (!failed.isEmpty()) {
            throw new WriteFailed(failed);
        }
    }
}

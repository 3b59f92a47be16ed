package dev.quorate.examples;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.ServiceClient;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.Lease;
import dev.quorate.service.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// A tiny SQL database whose schema changes while it is in use.
///
/// Each node has the catalog of tables in memory. A statement holds a lease on the version of the
/// table that it was planned with. `drop` first publishes a version without the column, then waits
/// until no statement uses an older one, and removes the column's values last: so no late `insert`
/// can bring them back.
///
/// Commands: `create TABLE COLUMN...`, `insert TABLE VALUE...`, `drop TABLE COLUMN`, `select
/// TABLE`.
///
/// `create-indexed TABLE PRIMARY UNIQUE COLUMN...` creates an [IndexedTable], which also has `find
/// TABLE UNIQUE`, `delete TABLE PRIMARY` and `check TABLE`.
public final class SqlDatabase implements Catalog.Listener {
    private static final Codec<Table> FORMAT = Json.codec(Table.class).strict();
    private static final Duration DRAIN = Duration.ofMinutes(1);

    private final Map<String, Table> tables = new ConcurrentHashMap<>();
    private final Quorate node;
    private final ServiceClient<TableRows.Change, Void, List<Map<String, String>>> rows;

    /// A version of a table's schema.
    record Table(String name, long version, List<String> columns, boolean isIndexed) {
        DescriptorId id() {
            return new DescriptorId(0, "table", name);
        }
    }

    private SqlDatabase(Quorate node) {
        this.node = node;
        rows = node.service(TableRows.SERVICE);
    }

    @Override
    public synchronized void changed(CatalogChange change) {
        Table next = FORMAT.decode(change.payload());
        tables.merge(
                next.name(), next, (old, newer) -> newer.version() > old.version() ? newer : old);
        notifyAll();
    }

    @Override
    public void replaced(long index, byte[] catalog) {
        throw new IllegalStateException("this example never shortens its catalog");
    }

    private String execute(List<String> words) throws Exception {
        String name = words.get(1);
        List<String> rest = words.subList(2, words.size());
        switch (words.getFirst()) {
            case "create" -> publish(new Table(name, 1, rest, /* isIndexed= */ false));
            case "create-indexed" -> {
                if (rest.size() < 2) {
                    throw new IllegalArgumentException("an indexed table needs two columns");
                }
                publish(new Table(name, 1, rest, /* isIndexed= */ true));
            }
            case "delete" -> indexed(name).delete(rest.getFirst());
            case "find" -> {
                return indexed(name)
                        .find(rest.getFirst())
                        .map(row -> row.values().toString())
                        .orElse("none");
            }
            case "check" -> {
                return indexed(name).isConsistent() ? "ok" : "the index differs from the rows";
            }
            case "insert" -> insert(name, rest);
            case "drop" -> drop(name, rest.getFirst());
            default -> {
                return select(name);
            }
        }
        return "ok";
    }

    private String select(String name) throws InterruptedException {
        if (table(name).version() == 0) {
            awaitNewer(table(name));
        }
        return table(name).isIndexed()
                ? indexed(name).rows().stream().map(IndexedTable.Row::values).toList().toString()
                : rows.read(name).toString();
    }

    private IndexedTable indexed(String name) throws InterruptedException {
        Table table = existing(name);
        if (!table.isIndexed()) {
            throw new IllegalArgumentException("table " + name + " has no index");
        }
        return new IndexedTable(node, name, table.columns().get(0), table.columns().get(1));
    }

    private void publish(Table table) throws InterruptedException {
        node.catalog().propose(FORMAT.encode(table).toByteArray());
        while (table(table.name()).version() < table.version()) {
            awaitNewer(table(table.name()));
        }
    }

    /// Waits until there is a newer version, for at most a second.
    private synchronized void awaitNewer(Table table) throws InterruptedException {
        long untilNanos = System.nanoTime() + 1_000_000_000L;
        while (table(table.name()).version() <= table.version() && System.nanoTime() < untilNanos) {
            wait(100);
        }
    }

    private Table table(String name) {
        return tables.getOrDefault(name, new Table(name, 0, List.of(), /* isIndexed= */ false));
    }

    /// The table as this node knows it. Another node may have created it a moment ago.
    private Table existing(String name) throws InterruptedException {
        if (table(name).version() == 0) {
            awaitNewer(table(name));
        }
        Table table = table(name);
        if (table.version() == 0) {
            throw new IllegalArgumentException("there is no table " + name);
        }
        return table;
    }

    /// A table's columns while a statement uses them.
    private record Plan(Table table, Lease lease) implements AutoCloseable {
        @Override
        public void close() {
            lease.close();
        }
    }

    private Plan plan(String name) throws InterruptedException {
        while (true) {
            Table table = existing(name);
            try {
                return new Plan(table, node.leases().hold(table.id(), table.version()));
            } catch (RejectedException _) {
                awaitNewer(table);
            }
        }
    }

    private void insert(String name, List<String> values) throws InterruptedException {
        try (Plan plan = plan(name)) {
            List<String> columns = plan.table().columns();
            TreeMap<String, String> row = new TreeMap<>();
            for (int i = 0; i < Math.min(values.size(), columns.size()); i++) {
                row.put(columns.get(i), values.get(i));
            }
            if (plan.table().isIndexed()) {
                indexed(name).insert(new IndexedTable.Row(row));
            } else {
                rows.write(name, new TableRows.Change.Insert(row));
            }
        }
    }

    private void drop(String name, String column) throws InterruptedException {
        Table old = existing(name);
        if (old.isIndexed() && old.columns().subList(0, 2).contains(column)) {
            throw new IllegalArgumentException(column + " is a key of " + name);
        }
        List<String> columns = new ArrayList<>(old.columns());
        columns.remove(column);
        publish(new Table(name, old.version() + 1, columns, old.isIndexed()));
        if (!node.leases().drain(old.id(), old.version(), DRAIN)) {
            throw new IllegalStateException("a statement still uses version " + old.version());
        }
        if (old.isIndexed()) {
            indexed(name).removeColumn(column);
        } else {
            rows.write(name, new TableRows.Change.RemoveColumn(column));
        }
    }

    /// Runs one node; see [ExampleNode].
    public static void main(String[] args) throws Exception {
        ExampleNode.run(args, SqlMachine::new, SqlDatabase::commands);
    }

    static ExampleNode.Commands commands(Quorate node) {
        SqlDatabase database = new SqlDatabase(node);
        var _ = node.catalog().listen(0, database);
        return database::execute;
    }
}

package dev.quorate.examples.sql;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.engine.RowEngines;
import dev.quorate.examples.sql.SqlSchema.Column;
import dev.quorate.examples.sql.SqlSchema.Known;
import dev.quorate.examples.sql.SqlSchema.Table;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.QuorateBuilder;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.node.coordination.Lease;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A distributed database on SQLite, whose tables change while they are in use. `SqlDatabase
/// DIRECTORY` runs a node, and reads statements from its standard input:
///
/// ```
/// create TABLE KEY COLUMN...    insert TABLE KEY VALUE...    select TABLE KEY
/// add TABLE COLUMN              delete TABLE KEY             sum TABLE COLUMN
/// drop TABLE COLUMN
/// ```
///
/// A statement holds a lease on the version of its table. A change of the table publishes the next
/// version, and waits until no statement uses an older one. Only then `drop` removes the cells, so
/// no late `insert` brings one back.
public final class SqlDatabase {
    /// For `quorate recover --machines`.
    static final StoppedMachines STOPPED = stopped(new SqlSchema());

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Pattern NAME = Pattern.compile("[A-Za-z]\\w*");

    private record Sum(String table, String field) {}

    private static final GatherOperation<SqliteEngine.Reading, Sum, Long> SUM =
            GatherOperation.of(
                    "sql.sum",
                    SqliteEngine.Reading.class,
                    Json.codec(Sum.class),
                    Formats.LONG,
                    (view, vshards, sum, _) -> view.sum(sum.table, sum.field, numbers(vshards)),
                    (_, left, right) -> Math.addExact(left, right));

    private final Quorate node;
    private final SqlSchema schema;
    private final Session session;

    SqlDatabase(Quorate node, SqlSchema schema) {
        this.node = node;
        this.schema = schema;
        session = node.shards().session();
        node.queries().register(SUM);
    }

    static RowEngines engines(SqlSchema schema) {
        return RowEngines.of(
                "tables",
                SqlRequest::vshardsOf,
                SqlRequest::vshardsOf,
                directory -> new SqliteEngine(directory, schema));
    }

    private static StoppedMachines stopped(SqlSchema schema) {
        return engines(schema).stopped(schema);
    }

    public static void main(String[] args) throws IOException {
        Path directory = Path.of(args[0]);
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        SqlSchema schema = new SqlSchema();
        QuorateBuilder builder =
                Quorate.builder(directory).applier(schema, 0).machines(engines(schema));
        try (Quorate node = builder.start();
                NodeAdmin _ = NodeAdmin.start(node, directory, anyPort)) {
            SqlDatabase database = new SqlDatabase(node, schema);
            IO.println("ready");
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                IO.println(database.answer(line));
            }
        }
    }

    String answer(String line) {
        try {
            List<String> words = List.of(line.strip().split(" +", -1));
            require(words.size() >= 3, "a statement has a verb, a table, and a key or column");
            return execute(words.getFirst(), words.get(1), words.subList(2, words.size()));
        } catch (RuntimeException | InterruptedException failure) {
            return "failed: " + failure.getMessage();
        }
    }

    private String execute(String verb, String name, List<String> words)
            throws InterruptedException {
        if (List.of("create", "add", "drop").contains(verb)) {
            change(verb, name, words);
            return "ok";
        }
        Known known = schema.latest(name).isPresent() ? existing(name) : refreshed(name);
        try (Lease lease = node.leases().hold(known.table().id(), known.table().version())) {
            return run(verb, known, lease, words);
        } catch (RejectedException refused) {
            if (refreshed(name).equals(known)) {
                throw refused;
            }
            return execute(verb, name, words); // nothing has happened, and the table has changed
        }
    }

    private String run(String verb, Known known, Lease lease, List<String> words) {
        Table table = known.table();
        byte[] key = SqlRequest.keyOf(table.name(), words.getFirst());
        Session writes = session.requiring(known.index()).under(lease);
        switch (verb) {
            case "insert" -> {
                require(
                        words.size() <= table.columns().size(),
                        "there are more values than columns");
                applied(
                        writes.write(
                                key,
                                new SqlRequest.Put(table.name(), table.version(), words).encode()));
            }
            case "delete" ->
                    applied(
                            writes.write(
                                    key,
                                    new SqlRequest.Delete(table.name(), words.getFirst())
                                            .encode()));
            case "select" -> {
                byte[] get = new SqlRequest.Get(table.name(), words.getFirst()).encode();
                Bytes cells =
                        applied(
                                node.shards()
                                        .ask(
                                                KeySlot.vshardOf(key),
                                                Bytes.wrap(get),
                                                ReadLevel.LINEARIZABLE,
                                                Shards.DEFAULT_DEADLINE,
                                                Reach.NEAREST)
                                        .join());
                return cells.isEmpty() ? "none" : table.row(cells).toString();
            }
            case "sum" -> {
                return node.queries()
                        .gather(SUM, new Sum(table.name(), column(table, words.getFirst()).field()))
                        .toString();
            }
            default -> throw new IllegalArgumentException("there is no statement " + verb);
        }
        return "ok";
    }

    private void change(String verb, String name, List<String> names) throws InterruptedException {
        require(
                Stream.concat(Stream.of(name), names.stream()).allMatch(NAME.asMatchPredicate()),
                "a name has letters and digits");
        long seen;
        Table next;
        do {
            catchUp();
            seen = schema.lastIndex();
            next = next(verb, name, names);
        } while (node.catalog()
                .proposeIf(seen, SqlSchema.FORMAT.encode(next).toByteArray())
                .isEmpty());
        catchUp();
        if (next.version() > 1) {
            require(
                    node.leases().drain(next.id(), next.version() - 1, LIMIT),
                    "a statement still uses the earlier version");
        }
        if (verb.equals("drop")) {
            String field =
                    column(schema.version(name, next.version() - 1).orElseThrow(), names.getFirst())
                            .field();
            session.writeToAll(
                            some -> new SqlRequest.Clear(name, field, numbers(some)).encode(),
                            LIMIT)
                    .values()
                    .forEach(SqlDatabase::applied);
        }
    }

    private Table next(String verb, String name, List<String> names) {
        boolean isNew = verb.equals("create");
        require(!isNew || schema.latest(name).isEmpty(), "there is a table " + name);
        require(isNew || names.size() == 1, "name one column");
        Table old = isNew ? new Table(name, 0, List.of()) : existing(name).table();
        List<Column> columns = new ArrayList<>(old.columns());
        if (verb.equals("drop")) {
            require(columns.indexOf(column(old, names.getFirst())) > 0, "the primary key stays");
            columns.remove(column(old, names.getFirst()));
        } else {
            names.forEach(one -> columns.add(new Column(one, old.version() + 1)));
            require(
                    columns.stream().map(Column::name).distinct().count() == columns.size(),
                    "two columns have one name");
        }
        return new Table(name, old.version() + 1, columns);
    }

    /// Waits until this node's applier has all changes so far. A read of group 0 has no result, but
    /// returns only when this node has all its entries.
    private void catchUp() throws InterruptedException {
        applied(
                node.group(GroupId.METADATA)
                        .ask(
                                Bytes.EMPTY,
                                ReadLevel.LINEARIZABLE,
                                Shards.DEFAULT_DEADLINE,
                                Reach.HERE)
                        .join());
        require(
                node.metadata().awaitApplied(node.catalog().index(), LIMIT),
                "the schema of this node is behind");
    }

    private Known refreshed(String name) throws InterruptedException {
        catchUp();
        return existing(name);
    }

    private Known existing(String name) {
        return schema.latest(name)
                .orElseThrow(() -> new IllegalArgumentException("there is no table " + name));
    }

    private static Column column(Table table, String name) {
        return table.column(name)
                .orElseThrow(() -> new IllegalArgumentException("there is no column " + name));
    }

    private static List<Integer> numbers(VShardSet vshards) {
        return vshards.toList().stream().map(VShardId::value).toList();
    }

    private static Bytes applied(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied applied -> applied.result();
            case Outcome.Rejected rejected -> throw new RejectedException(rejected);
            case Outcome.Unknown(String sentence) -> throw new UnknownException(sentence);
        };
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}

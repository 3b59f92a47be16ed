package dev.quorate.bench;

import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.descending;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.tables.Column;
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.SearchBox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// `quorate bench pages [ROWS]`: the rows that a list page and a search box read in a small and in
/// a large table, and the time of a page beside PostgreSQL. Three nodes in this JVM take steady
/// writes.
public final class PageBench {
    private static final int GROUPS = 16;
    private static final int SMALL = 10_000;

    /// The first tenant has enough rows for a hundred pages.
    private static final int FIRST_TENANT = 2_200;

    private static final int TENANT = 200;
    private static final int PAGE = 20;
    private static final int WRITES_PER_SECOND = 200;
    private static final int OUTSTANDING = 256;
    private static final int ROUNDS = 5;
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    record Ticket(String tenant, long opened, String text) {}

    record Put(Ticket ticket) implements Write<Boolean> {}

    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", new Ticket("", 0, ""))
                    .onWrite(Put.class, (ticket, put) -> ticket.set(put.ticket()) != null);
    private static final EntityTable<Ticket> TICKETS =
            EntityTable.of(
                            TICKET,
                            Column.string("tenant"),
                            Column.integer("opened"),
                            Column.foldedText("text"))
                    .indexedTogether("tenant", "opened")
                    .indexed("text");
    private static final Relation NEWEST =
            TICKETS.records().where(column("tenant").eq("first")).orderBy(descending("opened"));
    private static final SearchBox BOX =
            SearchBox.of(TICKETS.table(), "text", 1)
                    .where(column("tenant").eq(tenantOf(SMALL - 1)));

    /// A call that may fail.
    private interface Call {
        void run() throws SQLException;
    }

    private final Quorate node;
    private final AtomicLong clock = new AtomicLong();
    private int rows;

    private PageBench(Quorate node) {
        this.node = node;
    }

    /// Runs the benchmark; the large table has a million rows by default.
    public static void main(String[] args) throws IOException, SQLException {
        if (args.length > 1 || (args.length == 1 && !args[0].matches("[1-9][0-9]{4,7}"))) {
            System.err.println("usage: quorate bench pages [ROWS], with at least 10000 rows");
            System.exit(2);
        }
        Path directory = Files.createTempDirectory("quorate-bench-pages");
        try (PostgresServers postgres = PostgresServers.start();
                TestCluster cluster =
                        TestCluster.start(
                                directory,
                                GROUPS,
                                Map.of(),
                                _ -> Entities.of(TICKET).with(TICKETS))) {
            PageBench bench = new PageBench(cluster.node(1));
            bench.compact();
            IO.println("rows read among   newest 20   page 100   search in a tenant of 200");
            bench.countRows(SMALL);
            bench.countRows(args.length == 0 ? 1_000_000 : Integer.parseInt(args[0]));
            bench.compare(postgres);
        } catch (CommandFailure failure) {
            System.err.println(failure.getMessage());
            System.exit(1);
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    /// The default layout of entities.
    private void compact() {
        node.vshards().compact(node.internal().load());
        while (Set.copyOf(node.view().groupOfVShard()).size() > 1) {
            LockSupport.parkNanos(TURN.toNanos());
        }
    }

    private static String tenantOf(int row) {
        return row < FIRST_TENANT ? "first" : "t" + row / TENANT;
    }

    private CompletableFuture<Boolean> write(int row) {
        return node.entity(TICKET, "k" + row)
                .withDeadline(LIMIT)
                .askAsync(
                        new Put(
                                new Ticket(
                                        tenantOf(row),
                                        clock.incrementAndGet(),
                                        "the printer " + row + " is broken")));
    }

    private int anyRow() {
        return ThreadLocalRandom.current().nextInt(rows);
    }

    private void fill(int size) {
        Queue<CompletableFuture<Boolean>> open = new ArrayDeque<>();
        for (; rows < size; rows++) {
            open.add(write(rows));
            if (open.size() > OUTSTANDING) {
                open.remove().join();
            }
        }
        open.forEach(CompletableFuture::join);
        // until the indexes have caught up
        while (rowsRead(all -> NEWEST.page(all, PAGE, null)) > TENANT) {
            LockSupport.parkNanos(TURN.toNanos());
        }
    }

    private long rowsRead(Consumer<Queries> query) {
        AtomicLong read = new AtomicLong();
        query.accept(
                node.queries()
                        .within(LIMIT)
                        .onReceipt(receipt ->
                                receipt.scans().forEach(scan -> read.addAndGet(scan.rows()))));
        return read.get();
    }

    private void countRows(int size) throws SQLException {
        fill(size);
        Page<Row> before = NEWEST.page(node.queries().within(LIMIT), 99 * PAGE, null);
        List<Consumer<Queries>> queries =
                List.of(
                        all -> NEWEST.page(all, PAGE, null),
                        all -> NEWEST.page(all, PAGE, before.next()),
                        all -> BOX.search(all, "printer", PAGE, null));
        List<LongSummaryStatistics> counts =
                queries.stream().map(_ -> new LongSummaryStatistics()).toList();
        for (int round = 0; round < ROUNDS; round++) {
            var _ =
                    medianNanos(
                            () -> write(anyRow()).join(),
                            () ->
                                    IntStream.range(0, queries.size())
                                            .forEach(i ->
                                                    counts.get(i)
                                                            .accept(rowsRead(queries.get(i)))));
        }
        IO.println(
                String.format(
                        Locale.ROOT,
                        "%,15d %,11.0f %,10.0f %,27.0f",
                        size,
                        counts.get(0).getAverage(),
                        counts.get(1).getAverage(),
                        counts.get(2).getAverage()));
    }

    /// Repeats a query for one turn, beside steady writes.
    private static long medianNanos(Call write, Call query) throws SQLException {
        List<Long> times = new ArrayList<>();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            Future<?> writer =
                    timer.scheduleAtFixedRate(
                            () -> {
                                try {
                                    write.run();
                                } catch (SQLException failure) {
                                    throw new IllegalStateException(failure);
                                }
                            },
                            0,
                            1_000_000 / WRITES_PER_SECOND,
                            TimeUnit.MICROSECONDS);
            for (long endNanos = System.nanoTime() + TURN.toNanos();
                    System.nanoTime() - endNanos < 0; ) {
                long begunNanos = System.nanoTime();
                query.run();
                times.add(System.nanoTime() - begunNanos);
            }
            if (writer.isDone()) {
                throw new IllegalStateException("a write has failed", writer.exceptionNow());
            }
        }
        return median(times);
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    private void load(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(
                    """
                    CREATE TABLE ticket AS SELECT 'k' || n AS key, n::bigint AS opened, 'the printer ' || n || ' is broken' AS text,
                        CASE WHEN n < %d THEN 'first' ELSE 't' || n / %d END AS tenant FROM generate_series(0, %d) n;
                    ALTER TABLE ticket ADD PRIMARY KEY (key);
                    CREATE INDEX ON ticket (tenant, opened DESC, key);
                    ANALYZE ticket;
                    CHECKPOINT
                    """
                            .formatted(FIRST_TENANT, TENANT, rows - 1));
        }
    }

    private void compare(PostgresServers postgres) throws SQLException {
        List<Long> own = new ArrayList<>();
        List<Long> peer = new ArrayList<>();
        try (Connection reader = postgres.connect();
                Connection writer = postgres.connect();
                PreparedStatement select =
                        reader.prepareStatement(
                                "SELECT * FROM ticket WHERE tenant = ? ORDER BY opened DESC, key"
                                        + " LIMIT 21");
                PreparedStatement update =
                        writer.prepareStatement("UPDATE ticket SET opened = ? WHERE key = ?")) {
            load(writer);
            select.setString(1, "first");
            for (int round = 0; round < ROUNDS; round++) {
                own.add(
                        medianNanos(
                                () -> write(anyRow()).join(),
                                () ->
                                        NEWEST.page(node.queries(), PAGE, null)
                                                .map(TICKETS::entryOf)));
                peer.add(
                        medianNanos(
                                () -> {
                                    update.setLong(1, clock.incrementAndGet());
                                    update.setString(2, "k" + anyRow());
                                    update.executeUpdate();
                                },
                                () -> read(select)));
            }
        }
        IO.println(
                String.format(
                        Locale.ROOT,
                        "the newest 20 take %.2f ms, and %.2f ms in PostgreSQL: %.1f times as long",
                        median(own) / 1e6,
                        median(peer) / 1e6,
                        (double) median(own) / median(peer)));
    }

    private static void read(PreparedStatement select) throws SQLException {
        try (ResultSet found = select.executeQuery()) {
            while (found.next()) {
                var _ =
                        new Ticket(
                                found.getString("tenant"),
                                found.getLong("opened"),
                                found.getString("text"));
            }
        }
    }
}

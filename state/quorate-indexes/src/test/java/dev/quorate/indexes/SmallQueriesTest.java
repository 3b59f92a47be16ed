package dev.quorate.indexes;

import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.search.SearchBox;
import dev.quorate.tables.search.Text;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Bounded queries on a real node with the default layout (rules P1 to P7, and X16).
@Tag("full")
@Tag("always")
class SmallQueriesTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int WRITES_IN_PROGRESS = 500;
    private static final Instant NOON = Instant.parse("2026-03-31T12:00:00Z");

    record Order(
            String shop,
            String owner,
            @Nullable Instant placed,
            Instant paid,
            LocalDateTime local,
            LocalDate day,
            String text) {
        static Order of(String shop, @Nullable Instant placed, String text) {
            return new Order(
                    shop,
                    shop,
                    placed,
                    NOON,
                    LocalDateTime.of(2026, 3, 31, 23, 30),
                    LocalDate.of(2026, 3, 31),
                    text);
        }
    }

    record Put(Order order) implements Write<Void> {}

    private static final Entity<Order> ORDER =
            Entity.of("order", Order.of("", null, ""))
                    .onWrite(
                            Put.class,
                            (order, put) -> {
                                order.set(put.order());
                                return null;
                            });

    private static final EntityTable<Order> ORDERS =
            EntityTable.of(
                    ORDER,
                    Column.string("shop"),
                    Column.string("owner"),
                    Column.integer("placed"),
                    Column.integer("paid"),
                    Column.integer("local"),
                    Column.integer("day"),
                    Column.foldedText("text"));

    private static final EntityTable<Order> INDEXED =
            ORDERS.indexedTogether("shop", "placed").indexedTogether("shop", "day").indexed("text");
    private static final Relation ALL = Relation.of(ORDERS.table());

    private static final Semaphore SLOW_CALLS = new Semaphore(0);
    private static volatile CompletableFuture<Boolean> slowColumn =
            CompletableFuture.completedFuture(true);

    private static volatile String label = "";

    @TempDir Path directory;
    private Quorate node;

    @BeforeEach
    void start() {
        start(INDEXED);
    }

    private void start(EntityTable<Order> table) {
        node = Quorate.builder(directory).machines(Entities.of(ORDER).with(table)).start();
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() ->
                        SearchBox.of(ORDERS.table(), "text", 1)
                                        .search(all(), "any", 1, null)
                                        .total()
                                == 0);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Queries all() {
        return node.queries().within(LIMIT);
    }

    private void write(Map<String, Order> orders) {
        orders.entrySet().stream()
                .map(one ->
                        node.entity(ORDER, one.getKey())
                                .withDeadline(LIMIT)
                                .askAsync(new Put(one.getValue())))
                .gather(Gatherers.windowFixed(WRITES_IN_PROGRESS))
                .forEach(window -> window.forEach(CompletableFuture::join));
    }

    private void fill(String shop, int count, String text) {
        write(
                IntStream.range(0, count)
                        .boxed()
                        .collect(
                                Collectors.toMap(
                                        i -> shop + i,
                                        i -> Order.of(shop, NOON.plusSeconds(i), text))));
    }

    /// The number of entities that a query reads.
    private long read(Consumer<Queries> query) {
        AtomicLong rows = new AtomicLong(-1);
        query.accept(
                all().onReceipt(receipt ->
                        rows.set(receipt.scans().stream().mapToLong(TableScan::rows).sum())));
        return rows.get();
    }

    private static List<String> keysOf(List<Row> rows) {
        return rows.stream().map(Row::key).toList();
    }

    @Test
    void aPageReadsItsOwnRowsAndACountNoneBesideWrites() {
        fill("mine", 100, "");
        Relation own = ALL.where(column("shop").eq("mine"));
        for (int round = 0; round < 3; round++) {
            // a busy machine may detach a query, which then reads the recent writes
            await().atMost(LIMIT)
                    .untilAsserted(() -> {
                        fill("other", 100, UUID.randomUUID().toString());
                        assertThat(
                                        read(all ->
                                                assertThat(
                                                                keysOf(
                                                                        own.orderBy(
                                                                                        descending(
                                                                                                "placed"))
                                                                                .page(all, 2, null)
                                                                                .items()))
                                                        .containsExactly("mine99", "mine98")))
                                .isEqualTo(3);
                        assertThat(
                                        read(all ->
                                                assertThat(
                                                                own.groupBy(List.of("day"), count())
                                                                        .single(all)
                                                                        .getLong("count"))
                                                        .isEqualTo(100)))
                                .isZero();
                    });
        }
    }

    @Test
    void aQueryThatExceedsItsSliceStartsAgainWithViews() {
        fill("large", 5_000, "word");
        Relation own = ALL.where(column("shop").eq("large"));

        assertThat(own.count(all())).isEqualTo(5_000);
        assertThat(own.list(all())).hasSize(5_000);
        assertThat(
                        SearchBox.of(ORDERS.table(), "text", 1)
                                .where(column("owner").eq("large"))
                                .search(all(), "word", 1, null)
                                .total())
                .isEqualTo(5_000);
    }

    @Test
    @SuppressWarnings("serial") // the function is never deserialized
    void aSlowColumnOfAQueryDoesNotStopWrites() {
        EntityTable<Order> slow =
                INDEXED.computed(
                        Column.string("slow"),
                        order -> {
                            if (order.text().equals("slow") && !slowColumn.isDone()) {
                                SLOW_CALLS.release();
                                var _ = slowColumn.join();
                            }
                            return order.text();
                        });
        node.close();
        start(slow);
        fill("mine", 1, "slow");
        Relation own = Relation.of(slow.table()).where(column("shop").eq("mine"));
        await().atMost(LIMIT).until(() -> read(all -> assertThat(own.count(all)).isOne()) == 0);

        slowColumn = new CompletableFuture<>();
        try {
            CompletableFuture<List<Row>> query =
                    CompletableFuture.supplyAsync(() -> own.list(all()));
            SLOW_CALLS.acquireUninterruptibly();
            fill("other", 3, "");
            assertThat(query).isNotDone();

            slowColumn.complete(true);
            assertThat(keysOf(query.join())).containsExactly("mine0");
        } finally {
            slowColumn.complete(true);
        }
    }

    @Test
    @SuppressWarnings("serial") // the function is never deserialized
    void anIndexDoesNotAnswerAloneUntilTheProgramHasComparedIt() {
        EntityTable<Order> labelled =
                ORDERS.computed(
                                Column.string("label"),
                                order -> {
                                    if (order.text().equals("slow") && !slowColumn.isDone()) {
                                        SLOW_CALLS.release();
                                        var _ = slowColumn.join();
                                    }
                                    return label;
                                })
                        .indexedTogether("shop", "label");
        Relation labels =
                Relation.of(labelled.table())
                        .where(column("shop").eq("mine"))
                        .select("label")
                        .distinct();
        Runnable restart =
                () -> {
                    node.close();
                    node =
                            Quorate.builder(directory)
                                    .machines(Entities.of(ORDER).with(labelled))
                                    .start();
                };
        // the comparison stops in its second step
        String lastKey =
                IntStream.iterate(0, i -> i + 1)
                        .mapToObj(i -> "k" + i)
                        .filter(key -> Table.vshardOf(key).value() == VShardId.COUNT - 1)
                        .findFirst()
                        .orElseThrow();
        write(Map.of(lastKey, Order.of("other", NOON, "slow")));
        fill("mine", 200, "");
        fill("other", 9_000, "");
        label = "old";
        restart.run();
        await().atMost(LIMIT).until(() -> read(labels::list) == 0);

        node.close();
        label = "new";
        slowColumn = new CompletableFuture<>();
        try {
            restart.run();
            SLOW_CALLS.acquireUninterruptibly();
            assertThat(
                            read(all ->
                                    assertThat(labels.list(all))
                                            .extracting(row -> row.getString("label"))
                                            .containsExactly("new")))
                    .isEqualTo(200);
        } finally {
            slowColumn.complete(true);
        }
    }

    @Test
    void scoresAndTokensTellNothingOfOtherRows() {
        write(
                Map.of(
                        "a",
                        Order.of("mine", NOON, "insolvency holiday"),
                        "b",
                        Order.of("mine", NOON, "our insolvency is near")));
        // with terms in the documents, without any index, and with both
        List<Expr> filters =
                List.of(
                        column("shop").eq("mine"),
                        column("owner").eq("mine"),
                        column("shop")
                                .in(List.of("mine", "other"))
                                .and(column("owner").eq("mine")));
        Supplier<List<Object>> seen =
                () ->
                        filters.stream()
                                .<Object>map(filter ->
                                        List.of(
                                                SearchBox.of(ORDERS.table(), "text", 1)
                                                        .where(filter)
                                                        .search(all(), "insolvency", 1, null),
                                                Text.of(ORDERS.table(), "text")
                                                        .where(filter)
                                                        .search(all(), "insolvency holiday", 5)))
                                .toList();
        List<Object> alone = seen.get();

        fill("other", 37, "notes on our insolvency");
        fill("third", 60, "lunch");

        assertThat(alone.toString()).contains("_key=a", "_key=b");
        assertThat(seen.get()).isEqualTo(alone);
    }

    @Test
    void aSearchBoxRefusesTextsThatChangeTheirWords() {
        for (Column column : List.of(Column.text("text"), Column.englishText("text"))) {
            assertThatThrownBy(() -> SearchBox.of(EntityTable.of(ORDER, column).table(), "text", 1))
                    .isInstanceOf(InvalidInput.class)
                    .hasMessageContaining("Column.foldedText");
        }
    }

    @Test
    void timesAreSortedAndPagedToTheNanosecond() {
        Random random = new Random(1);
        Map<String, Order> orders = new TreeMap<>();
        for (int i = 0; i < 60; i++) {
            orders.put(
                    "k" + i,
                    Order.of(
                            "s" + i % 2,
                            i % 11 == 0 ? null : NOON.plusNanos(250_000L * random.nextInt(9)),
                            ""));
        }
        write(orders);
        Relation joined =
                ALL.select("_key", "shop")
                        .join(
                                JoinKind.INNER,
                                ALL.select("_key", "placed").as("o"),
                                "_key",
                                "o._key")
                        .with("placed", column("o.placed"));

        for (boolean isDescending : List.of(false, true)) {
            Comparator<Instant> order =
                    Comparator.nullsLast(
                            isDescending
                                    ? Comparator.<Instant>reverseOrder()
                                    : Comparator.<Instant>naturalOrder());
            List<String> expected =
                    orders.keySet().stream()
                            .filter(key -> orders.get(key).shop().equals("s0"))
                            .sorted(Comparator.comparing(key -> orders.get(key).placed(), order))
                            .toList();
            for (Relation rows :
                    List.of(
                            ALL.where(column("shop").eq("s0")),
                            ALL.where(column("owner").eq("s0")),
                            joined.where(column("shop").eq("s0")))) {
                Relation sorted = rows.orderBy(new SortKey("placed", isDescending));
                assertThat(keysOf(sorted.list(all()))).isEqualTo(expected);
                assertThat(
                                Stream.iterate(
                                                sorted.page(all(), 7, null),
                                                Objects::nonNull,
                                                page ->
                                                        page.hasNext()
                                                                ? sorted.page(all(), 7, page.next())
                                                                : null)
                                        .flatMap(page -> keysOf(page.items()).stream()))
                        .isEqualTo(expected);
                assertThat(
                                Stream.iterate(
                                                sorted.limit(7).list(all()),
                                                page -> !page.isEmpty(),
                                                page ->
                                                        sorted.after(page.getLast())
                                                                .limit(7)
                                                                .list(all()))
                                        .flatMap(page -> keysOf(page).stream()))
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void twoColumnsOfTimesAreComparedToTheNanosecond() {
        write(
                Map.of(
                        "early",
                        Order.of("s", NOON.minusNanos(1), ""),
                        "equal",
                        Order.of("s", NOON, ""),
                        "late",
                        Order.of("s", NOON.plusNanos(300_000), "")));
        Relation joined =
                ALL.select("_key", "placed")
                        .join(JoinKind.INNER, ALL.select("_key", "paid").as("o"), "_key", "o._key");

        assertThat(keysOf(ALL.where(column("placed").gt(column("paid"))).list(all())))
                .containsExactly("late");
        assertThat(keysOf(joined.where(column("placed").eq(column("o.paid"))).list(all())))
                .containsExactly("equal");
        assertThat(
                        joined.aggregate(
                                        Aggregate.sum(
                                                column("placed").gt(column("o.paid")).choose(1, 0)))
                                .single(all())
                                .getLong("sum"))
                .isOne();
        assertThat(
                        keysOf(
                                ALL.orderBy(ascending("placed"))
                                        .limit(3)
                                        .where(column("placed").le(column("paid")))
                                        .list(all())))
                .containsExactly("early", "equal");
    }

    @Test
    void localDatesAndTimesKeepTheirMonthInAnyZone() {
        fill("s", 1, "");
        ZoneId oslo = ZoneId.of("Europe/Oslo");

        Expr ofDay = column("day").floorTo(ChronoUnit.MONTHS, oslo);
        Expr ofTime = column("local").floorTo(ChronoUnit.MONTHS, oslo);
        LocalDate first = LocalDate.of(2026, 3, 1);

        assertThat(ALL.with("month", ofDay).single(all()).getLong("month"))
                .isEqualTo(first.toEpochDay());
        assertThat(ALL.with("month", ofTime).single(all()).getLong("month"))
                .isEqualTo(Instant.parse("2026-03-01T00:00:00Z").toEpochMilli());
        assertThat(ALL.where(ofDay.eq(first).and(ofDay.le(column("day")))).list(all())).hasSize(1);
        for (Expr month : List.of(ofDay, ofTime)) {
            assertThatThrownBy(() -> ALL.aggregate(Aggregate.min(month)))
                    .hasMessageContaining("in with()");
        }
        assertThatThrownBy(() -> ALL.where(ofTime.le(column("day"))))
                .hasMessageContaining("mixes times");
    }
}

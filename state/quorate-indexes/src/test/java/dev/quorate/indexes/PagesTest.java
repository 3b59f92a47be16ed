package dev.quorate.indexes;

import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.indexes.Tickets.Put;
import dev.quorate.indexes.Tickets.Ticket;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pages, and the indexes that serve them, on a real node.
@Tag("full")
@Tag("always")
class PagesTest {
    private static final Relation ALL = Relation.of(Tickets.PLAIN.table());
    private static final List<String> TEXTS =
            List.of(
                    "",
                    "a",
                    "a\0",
                    "ab",
                    "b",
                    "\u007f",
                    "\ud7ff",
                    "\uffff",
                    "\uffffa",
                    "😀",
                    "\udbff\udfff",
                    "ｚ",
                    "x".repeat(256),
                    "x".repeat(300),
                    "x".repeat(300) + "y");
    private static final List<Long> INTEGERS =
            List.of(Long.MIN_VALUE, -1L, 0L, 1L, 2L, 1L << 53, (1L << 53) + 1, Long.MAX_VALUE);
    private static final List<BigDecimal> PRICES =
            Stream.of("-0.01", "0", "1", "1.5", "2").map(BigDecimal::new).toList();
    private static final List<Object> OTHER_NUMBERS =
            List.of(
                    1.0,
                    1.5,
                    -0.0,
                    0x1p53,
                    Double.NaN,
                    Double.NEGATIVE_INFINITY,
                    new BigDecimal("1.005"),
                    new BigDecimal("1e30"));

    @TempDir Path directory;
    private final Random random = new Random(Long.getLong("pages.seed", 1));

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }

    private <T> @Nullable T anyOrNull(List<T> values) {
        return random.nextInt(6) == 0 ? null : any(values);
    }

    private Expr anyCondition() {
        String name = any(List.of("tenant", "tenant", "opened", "price", "lower", "_key"));
        boolean isNumber = name.equals("opened") || name.equals("price");
        Supplier<Object> value =
                () ->
                        isNumber
                                ? any(any(List.<List<?>>of(INTEGERS, PRICES, OTHER_NUMBERS)))
                                : any(TEXTS);
        Expr column = column(name);
        return switch (random.nextInt(12)) {
            case 0 -> column.lt(value.get());
            case 1 -> column.ge(value.get());
            case 2 -> column.between(value.get(), value.get());
            case 3 -> column.eq(value.get()).or(column.eq(value.get()));
            case 4 -> column.le(value.get()).or(column.gt(value.get()));
            case 5 -> column(isNumber ? "_key" : name).startsWith(any(TEXTS));
            case 6 -> column("tags").contains(any(TEXTS));
            case 7 -> column("tags").containsAny(List.of(any(TEXTS), any(TEXTS)));
            default -> column.eq(value.get());
        };
    }

    private static List<String> allPages(Relation relation, Queries all, int rows) {
        Page<Row> page = relation.page(all, rows, null);
        List<String> keys = new ArrayList<>(page.map(Row::key).items());
        while (page.hasNext() && keys.size() < 1_000) {
            page = relation.page(all, rows, page.next());
            assertThat(page.items()).isNotEmpty();
            keys.addAll(page.map(Row::key).items());
        }
        return keys;
    }

    /// Rule X12.
    @Test
    void pagesFromIndexesAgreeWithASortedScan() {
        try (Tickets tickets = Tickets.indexed(directory)) {
            for (int round = 0; round < 10; round++) {
                Map<String, Put> writes = new TreeMap<>();
                for (int i = 0; i < 60; i++) {
                    Ticket ticket =
                            new Ticket(
                                    anyOrNull(TEXTS),
                                    anyOrNull(INTEGERS),
                                    anyOrNull(PRICES),
                                    Stream.generate(() -> any(TEXTS))
                                            .limit(random.nextInt(4))
                                            .toList(),
                                    any(TEXTS),
                                    "");
                    writes.put(
                            any(TEXTS) + any(TEXTS) + random.nextInt(2),
                            new Put(random.nextInt(6) == 0 ? null : ticket));
                }
                tickets.write(writes);
                if (round % 3 == 0) {
                    tickets.awaitRowsRead(
                            4, all -> ALL.orderBy(descending("opened")).limit(1).list(all));
                }
                List<Row> rows = ALL.list(tickets.all());
                for (int i = 0; i < 40; i++) {
                    compareAnyQuery(tickets.all(), rows);
                }
            }
        }
    }

    private void compareAnyQuery(Queries all, List<Row> rows) {
        Expr condition =
                Stream.generate(this::anyCondition)
                        .limit(random.nextInt(3))
                        .reduce(Expr.TRUE, Expr::and);
        List<SortKey> keys =
                Stream.generate(() ->
                                new SortKey(
                                        any(
                                                List.of(
                                                        "opened", "opened", "price", "tenant",
                                                        "lower", "_key")),
                                        random.nextBoolean()))
                        .limit(random.nextInt(3))
                        .toList();
        Predicate<RowValues> holds = condition.test(ALL.columns());
        assertThat(
                        allPages(
                                ALL.where(condition).orderBy(keys.toArray(SortKey[]::new)),
                                all,
                                1 + random.nextInt(40)))
                .as("%s by %s", condition, keys)
                .isEqualTo(
                        rows.stream()
                                .filter(row -> holds.test(row.values()))
                                .sorted(
                                        Comparator.comparing(
                                                Row::values, SortKey.order(keys, ALL.columns())))
                                .map(Row::key)
                                .toList());
    }

    @Test
    void startsWithHasNoSpecialCharacters() {
        List<String> texts =
                Stream.concat(TEXTS.stream(), Stream.of("a%", "a_", "\ue000")).toList();
        for (String prefix : texts) {
            Predicate<RowValues> holds =
                    column("s").startsWith(prefix).test(List.of(Column.string("s")));
            for (String start : texts) {
                texts.forEach(end ->
                        assertThat(holds.test(Tuple.of(start + end)))
                                .isEqualTo((start + end).startsWith(prefix)));
            }
        }
    }

    @Test
    void theRowsReadFollowThePage() {
        try (Tickets tickets = Tickets.indexed(directory)) {
            Map<String, Put> writes = new TreeMap<>();
            for (long i = 0; i < 3_000; i++) {
                writes.put(
                        "t" + i % 3 + "/" + i,
                        new Put(
                                new Ticket(
                                        "t" + i % 3,
                                        i,
                                        BigDecimal.ONE,
                                        List.of("g" + i % 2),
                                        "n" + i,
                                        "")));
            }
            tickets.write(writes);
            for (Relation relation :
                    List.of(
                            ALL.where(column("tenant").eq("t1")).orderBy(descending("opened")),
                            ALL.where(column("tenant").eq("t1").and(column("opened").lt(2_000)))
                                    .orderBy(ascending("opened")),
                            ALL.where(column("tags").contains("g1")).orderBy(descending("opened")),
                            ALL.where(column("price").eq(1)),
                            ALL.orderBy(descending("price")),
                            ALL.select("_key", "lower").as("t").orderBy(descending("t.lower")))) {
                tickets.awaitRowsRead(4 * 22, all -> relation.page(all, 20, null));
                String token = relation.page(tickets.all(), 500, null).next();
                tickets.awaitRowsRead(4 * 22, all -> relation.page(all, 20, token));
            }
            tickets.awaitRowsRead(
                    40, all -> ALL.where(column("_key").startsWith("t1/10")).list(all));
            tickets.awaitRowsRead(
                    40,
                    all ->
                            ALL.where(column("_key").startsWith("t1/10"))
                                    .orderBy(descending("opened"))
                                    .limit(5)
                                    .list(all));
            tickets.awaitRowsRead(
                    1,
                    all ->
                            ALL.where(column("lower").eq("n7"))
                                    .orderBy(descending("opened"))
                                    .limit(5)
                                    .list(all));
            tickets.awaitRowsRead(800, all -> ALL.page(all, 20, null));
        }
    }

    /// Rule X11.
    @Test
    void aTokenOutlivesOtherColumnsAndIsRefusedElsewhere() {
        Function<EntityTable<Ticket>, Relation> query =
                table ->
                        table.records()
                                .where(column("tenant").in(List.of("t", "u")))
                                .orderBy(ascending("opened"));
        String token;
        try (Tickets tickets = Tickets.indexed(directory)) {
            List.of("a", "b", "c").forEach(key -> tickets.write(key, Ticket.of("first", "")));
            Page<Row> first = query.apply(Tickets.PLAIN).page(tickets.all(), 1, "");
            token = first.next();
            tickets.write("a", Ticket.of("second", ""));
            assertThat(
                            query.apply(Tickets.PLAIN)
                                    .after(first.items().getFirst())
                                    .limit(1)
                                    .list(tickets.all()))
                    .extracting(Row::key)
                    .containsExactly("b");
        }
        EntityTable<Ticket> next =
                EntityTable.of(Tickets.TICKET, Column.integer("opened"), Column.string("tenant"));
        try (Tickets tickets = new Tickets(directory, next)) {
            Queries all = tickets.all();
            Relation same =
                    next.records()
                            .where(column("tenant").in(List.of("u", "t")))
                            .orderBy(ascending("opened"));
            Page<Map.Entry<String, Ticket>> rest = same.page(all, 2, token).map(next::entryOf);
            assertThat(rest.items())
                    .containsExactly(
                            Map.entry("b", Ticket.of("first", "")),
                            Map.entry("c", Ticket.of("first", "")));
            assertThat(rest.hasNext()).isFalse();
            for (Relation other :
                    List.of(
                            next.records().orderBy(ascending("opened")),
                            same.where(column("opened").ge(0)),
                            next.records()
                                    .where(column("tenant").in(List.of("u", "t")))
                                    .orderBy(descending("opened")))) {
                assertThatThrownBy(() -> other.page(all, 2, token))
                        .isInstanceOf(InvalidInput.class)
                        .hasMessageContaining("another table, filter");
            }
            for (int at = 1; at < token.length() - 1; at++) {
                String flipped =
                        token.substring(0, at)
                                + (token.charAt(at) == 'A' ? 'B' : 'A')
                                + token.substring(at + 1);
                for (String damaged :
                        List.of(flipped, token.substring(0, at), token + "AA", "é" + token)) {
                    assertThatThrownBy(() -> same.page(all, 2, damaged))
                            .isInstanceOf(InvalidInput.class)
                            .hasMessageContaining("damaged");
                }
            }
            // rule X14: no replica has the other columns
            assertThat(query.apply(Tickets.PLAIN).page(all, 2, token).items())
                    .extracting(row -> row.get("lower"))
                    .containsExactly("first", "first");
            assertThat(ALL.list(all))
                    .extracting(row -> row.get("title"))
                    .containsExactlyInAnyOrder("second", "first", "first");
        }
    }

    @Test
    void timesAreComparedToTheNanosecond() {
        LongFunction<Instant> time = step -> Instant.EPOCH.plusNanos(400_000 * step);
        EntityTable<Ticket> table =
                Tickets.PLAIN
                        .computed(
                                Column.integer("at"),
                                Instant.class,
                                one -> time.apply(Objects.requireNonNull(one.opened())))
                        .indexed("at");
        try (Tickets tickets = new Tickets(directory, table)) {
            LongStream.rangeClosed(-6, 6)
                    .forEach(step ->
                            tickets.write(
                                    "k" + step, new Ticket("t", step, null, List.of(), "", "")));
            Function<Expr, Long> count =
                    condition ->
                            Relation.of(table.table())
                                    .select("at")
                                    .where(condition)
                                    .count(tickets.all());
            tickets.awaitRowsRead(
                    6,
                    all ->
                            Relation.of(table.table())
                                    .where(column("at").eq(Instant.EPOCH))
                                    .list(all));
            for (long step = -6; step <= 6; step++) {
                Instant at = time.apply(step);
                assertThat(
                                Stream.of(
                                                column("at").lt(at),
                                                column("at").in(List.of(at)),
                                                column("at").gt(at))
                                        .map(count))
                        .containsExactly(step + 6, 1L, 6 - step);
            }
        }
    }

    /// Rule X8.
    @Test
    void anIndexRemembersValuesThatDoNotFit() {
        try (Tickets tickets = new Tickets(directory)) {
            tickets.write("odd", new Ticket("t", 0L, new BigDecimal("7.125"), List.of(), "", ""));
            tickets.write("even", new Ticket("t", 0L, BigDecimal.TEN, List.of(), "", ""));
        }
        try (Tickets tickets = Tickets.indexed(directory)) {
            Relation dear = ALL.where(column("price").gt(5));
            tickets.awaitRowsRead(1, dear::list);
            List<TableScan> scans = new ArrayList<>();
            assertThat(dear.list(tickets.all().onReceipt(receipt -> scans.addAll(receipt.scans()))))
                    .hasSize(1);
            assertThat(scans).anyMatch(scan -> scan.unfit().contains("key odd"));
            await().until(() ->
                    tickets.problems().stream()
                            .anyMatch(one -> one.sentence().contains("key ‹odd")));
            tickets.write("odd", Ticket.of("", ""));
            scans.clear();
            assertThat(dear.list(tickets.all().onReceipt(receipt -> scans.addAll(receipt.scans()))))
                    .hasSize(1);
            assertThat(scans).allMatch(scan -> scan.unfit().isEmpty());
        }
    }

    /// Rule X8.
    @Test
    void anAggregateOverAValueThatDoesNotFitFailsUnlessItsTableAcceptsThat() {
        try (Tickets tickets = new Tickets(directory)) {
            tickets.write("odd", new Ticket("t", 0L, new BigDecimal("7.125"), List.of(), "", ""));
            tickets.write("even", new Ticket("t", 0L, BigDecimal.TEN, List.of(), "", ""));
        }
        try (Tickets tickets = Tickets.indexed(directory)) {
            Relation dear = ALL.where(column("price").gt(5));
            tickets.awaitRowsRead(1, dear::list);
            Relation joined = ALL.join(JoinKind.SEMI, ALL.select("_key").as("o"), "_key", "o._key");
            List<Relation> aggregates =
                    List.of(
                            ALL.aggregate(Aggregate.sum(column("price"))),
                            dear.aggregate(Aggregate.count()),
                            joined.groupBy(List.of("price"), Aggregate.count()));
            for (Relation one : aggregates) {
                assertThatThrownBy(
                                () -> {
                                    try (Stream<Row> rows = one.stream(tickets.all())) {
                                        var _ = rows.iterator().next();
                                    }
                                })
                        .isInstanceOf(RejectedException.class)
                        .hasMessageContainingAll("key odd", "countingUnfitAsNull()");
            }
            assertThat(ALL.count(tickets.all())).isEqualTo(2);
            assertThat(
                            Relation.of(Tickets.PLAIN.countingUnfitAsNull().table())
                                    .where(column("price").gt(5))
                                    .count(tickets.all()))
                    .isEqualTo(1);

            tickets.write("odd", Ticket.of("", ""));
            assertThat(aggregates).allMatch(one -> !one.list(tickets.all()).isEmpty());
        }
    }
}

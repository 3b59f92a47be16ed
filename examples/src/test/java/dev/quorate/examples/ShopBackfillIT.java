package dev.quorate.examples;

import static dev.quorate.examples.EntityOperationsIT.admin;
import static dev.quorate.examples.EntityOperationsIT.awaitProblem;
import static dev.quorate.examples.EntityOperationsIT.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Tasks;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Read;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.sim.TestCluster;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Expr;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/// The shop splits the description of its stock into a title and details, on three nodes under
/// load, with a rollback in between.
@Tag("full")
class ShopBackfillIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int ITEMS = 3_000;
    private static final int SOLD_ITEMS = 20;
    private static final int SUPPLY = 1_000_000;

    @TempDir Path directory;

    /// The second release.
    record Split(
            long count,
            long price,
            String description,
            @Nullable String title,
            @Nullable String details) {
        static Split of(Shop.Stock stock) {
            String[] parts = (stock.description() + ": ").split(": ", -1);
            return new Split(stock.count(), stock.price(), stock.description(), parts[0], parts[1]);
        }

        Shop.Stock joined() {
            return new Shop.Stock(count, price, description);
        }
    }

    /// The third release.
    @JsonIgnoreProperties("description")
    record Parts(long count, long price, @Nullable String title, @Nullable String details) {
        static Parts of(Shop.Stock stock) {
            Split split = Split.of(stock);
            return new Parts(stock.count(), stock.price(), split.title(), split.details());
        }

        Shop.Stock joined() {
            return new Shop.Stock(count, price, title + ": " + details);
        }
    }

    record Show() implements Read<Shop.Stock> {}

    private static final Entity<Split> SPLIT =
            stock(new Split(0, 0, "", null, null), Split::joined, Split::of)
                    .backfill(
                            "split-description",
                            stock -> stock.set(Split.of(stock.get().joined())));
    private static final Entity<Parts> PARTS =
            stock(new Parts(0, 0, null, null), Parts::joined, Parts::of)
                    .requires("split-description");

    private final Tasks tasks = Shop.webhooks((_, _) -> {}).and(Shop.tasks(new FreePayments()));
    private final AtomicInteger orders = new AtomicInteger();
    private volatile boolean isLoading = true;

    private static final class FreePayments implements Shop.Payments {
        @Override
        public boolean charge(String payment, String card, long price) {
            return true;
        }

        @Override
        public void refund(String payment) {}
    }

    /// The shop's handlers of stock, on another class.
    private static <S> Entity<S> stock(
            S initial, Function<S, Shop.Stock> joined, Function<Shop.Stock, S> split) {
        BiFunction<EntityHandle<S>, Long, Shop.Stock> add =
                (stock, count) -> {
                    Shop.Stock old = joined.apply(stock.get());
                    return joined.apply(
                            stock.set(
                                    split.apply(
                                            new Shop.Stock(
                                                    old.count() + count,
                                                    old.price(),
                                                    old.description()))));
                };
        return Entity.of("stock", initial)
                .onWrite(
                        Shop.Supply.class,
                        (stock, supply) -> {
                            long count = joined.apply(stock.get()).count() + supply.count();
                            return joined.apply(
                                    stock.set(
                                            split.apply(
                                                    new Shop.Stock(
                                                            count,
                                                            supply.price(),
                                                            supply.description()))));
                        })
                .onWrite(
                        Shop.Reserve.class,
                        (stock, reserve) -> {
                            stock.send(
                                    Shop.ORDER,
                                    reserve.order(),
                                    new Shop.Reserved(joined.apply(stock.get()).price()));
                            return add.apply(stock, -1L);
                        })
                .onWrite(Shop.Release.class, (stock, _) -> add.apply(stock, 1L))
                .onRead(Show.class, (stock, _) -> joined.apply(stock.get()));
    }

    private void roll(TestCluster cluster, Entity<?> stock) {
        for (int number = 1; number <= 3; number++) {
            cluster.restart(number, Entities.of(Shop.ORDER, stock));
            cluster.node(number).register(tasks);
        }
    }

    private static void supply(Quorate node, int count, long amount, String details) {
        IntStream.range(0, count)
                .mapToObj(i ->
                        node.entity(Shop.STOCK, "i" + i)
                                .withDeadline(LIMIT)
                                .askAsync(new Shop.Supply(amount, 5, "item " + i + ": " + details)))
                .gather(Gatherers.windowFixed(200))
                .forEach(some -> some.forEach(CompletableFuture::join));
    }

    /// Each order is repeated on the next node, until one has placed it.
    private void placeOrders(TestCluster cluster) {
        for (int attempt = 0; isLoading; attempt++) {
            int order = orders.get();
            try {
                cluster.node(1 + attempt % 3)
                        .entity(Shop.ORDER, "o" + order)
                        .once("place")
                        .ask(new Shop.Place("i" + order % SOLD_ITEMS, "visa", Duration.ofHours(1)));
                orders.incrementAndGet();
            } catch (RejectedException | UnknownException | IllegalStateException _) {
                // that node is being restarted
            }
        }
    }

    @Test
    void aFieldIsSplitByABackfill() throws Exception {
        try (TestCluster cluster = TestCluster.start(directory.resolve("nodes"), Shop.ENTITIES)) {
            IntStream.rangeClosed(1, 3).forEach(number -> cluster.node(number).register(tasks));
            supply(cluster.node(1), ITEMS, SUPPLY, "old");
            CompletableFuture<Void> load =
                    CompletableFuture.runAsync(
                            () -> placeOrders(cluster), Thread::startVirtualThread);
            try {
                roll(cluster, SPLIT);
                awaitEnd(cluster.node(1));
                roll(cluster, Shop.STOCK);
                supply(cluster.node(1), ITEMS / 2, 0, "new");
                assertThat(cluster.node(1).internal().entityClient().show("stock", "i77", 0))
                        .contains("item 77: new", "\"details\":\"old\"");
                assertThatThrownBy(() -> cluster.restart(3, Entities.of(Shop.ORDER, PARTS)))
                        .hasMessageContaining("requires the backfill split-description");
                cluster.restart(3, Shop.ENTITIES);
                cluster.node(3).register(tasks);
                roll(cluster, SPLIT);
                awaitEnd(cluster.node(1));
                roll(cluster, PARTS);
            } finally {
                isLoading = false;
            }
            load.join();
            check(cluster.node(2));
        }
    }

    private static void awaitEnd(Quorate node) throws IOException {
        try (NodeAdmin admin = admin(node)) {
            await().atMost(LIMIT)
                    .until(() ->
                            command(0, node, admin, "entity")
                                    .contains("backfill split-description of stock: ended"));
        }
    }

    private void check(Quorate node) {
        int placed = orders.get();
        assertThat(placed).isGreaterThan(SOLD_ITEMS);
        await().atMost(LIMIT)
                .until(() ->
                        node.internal().entityClient().outbox().orElseThrow().backlog().stream()
                                .allMatch(one -> one.kind().equals("delayed")));
        Map<String, Shop.Stock> all = new TreeMap<>();
        try (var rows = node.entities(PARTS).askEach(new Show())) {
            rows.forEach(row -> all.put(row.getKey(), row.getValue()));
        }
        assertThat(all).hasSize(ITEMS);
        for (int i = 0; i < ITEMS; i++) {
            assertThat(all.get("i" + i).description())
                    .isEqualTo("item " + i + (i < ITEMS / 2 ? ": new" : ": old"));
        }
        // the last order may have been placed without a reply
        assertThat(all.values().stream().mapToLong(one -> SUPPLY - one.count()).sum())
                .isBetween((long) placed, placed + 1L);
    }

    record Checked(long count, long price, String description) {
        Checked {
            description = description.strip();
        }
    }

    @Test
    void aRareValueIsFoundInABackupAndByTheNodeAndIsRepaired() throws Exception {
        Entity<Checked> strict =
                stock(
                        new Checked(0, 0, ""),
                        one -> new Shop.Stock(one.count(), one.price(), one.description()),
                        one -> new Checked(one.count(), one.price(), one.description()));
        Entity<Checked> repairing =
                strict.backfillJson(
                        "strip",
                        json ->
                                ((ObjectNode) json)
                                        .put(
                                                "description",
                                                json.get("description").asString().strip()));
        Path home = directory.resolve("node");
        Path backup = directory.resolve("backup");
        try (Quorate node = Quorate.startSingle(home, Shop.ENTITIES);
                NodeAdmin admin = admin(node)) {
            supply(node, ITEMS, 1, "plain");
            node.entity(Shop.STOCK, "rare").ask(new Shop.Supply(1, 5, " padded "));
            command(0, node, admin, "backup", backup);
        }
        assertThatThrownBy(() ->
                        EntityTester.checkBackup(backup, Entities.of(Shop.ORDER, strict), tasks))
                .hasMessageContaining("entity stock, key rare")
                .hasMessageContaining("value.description");
        EntityTester.checkBackup(backup, Entities.of(Shop.ORDER, repairing), tasks);

        EntityTable<Checked> table =
                EntityTable.of(strict, Column.integer("price")).indexed("price");
        try (Quorate node = Quorate.startSingle(home, Entities.of(Shop.ORDER, strict).with(table));
                NodeAdmin admin = admin(node)) {
            awaitProblem(
                    node,
                    admin,
                    "values-unreadable",
                    "critical",
                    "at least 1,",
                    "key rare",
                    "value.description");
            assertThatThrownBy(() -> node.entity(strict, "rare").ask(new Shop.Release()))
                    .hasMessageContaining("value.description");
            assertThatThrownBy(() ->
                            table.records()
                                    .where(Expr.column("price").eq(5))
                                    .page(node.queries(), 10, null))
                    .hasMessageContaining("key rare");
        }
        try (Quorate node = Quorate.startSingle(home, Entities.of(Shop.ORDER, repairing))) {
            await().atMost(LIMIT)
                    .until(() ->
                            node.internal()
                                    .entityClient()
                                    .show("stock", "rare", 0)
                                    .contains("\"padded\""));
            assertThat(node.entity(repairing, "rare").ask(new Shop.Release()).count()).isEqualTo(2);
        }
    }
}

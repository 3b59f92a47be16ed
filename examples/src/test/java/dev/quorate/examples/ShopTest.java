package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.client.QuorateClient;
import dev.quorate.entities.EntityTester;
import dev.quorate.entity.Tasks;
import dev.quorate.examples.Shop.Stage;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.listener.QuorateListener;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Row;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.search.Hit;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void anOrderThatIsChargedTooLateIsRefunded() {
        EntityTester<Shop.Order> orders = EntityTester.of(Shop.ORDER, Shop.ENTITIES);
        orders.with(Shop.STOCK).ask("apple", new Shop.Supply(1, 5, ""));
        orders.ask("o1", new Shop.Place("apple", "visa", TIMEOUT));
        orders.deliver();
        orders.advance(TIMEOUT.dividedBy(2));
        orders.deliver();
        orders.advance(TIMEOUT);
        List<String> events = new ArrayList<>();
        orders.run(Shop.webhooks((_, event) -> events.add(event)));
        orders.finish(orders.started().getFirst(), new Shop.Charged("p1"));
        assertThat(events).containsExactly("PLACED", "REMINDER", "CANCELLED");
        assertThat(orders.started().getFirst().task()).isEqualTo(new Shop.Refund("p1"));
        assertThat(orders.sent().getFirst().message()).isEqualTo(new Shop.Release());
    }

    /// Orders for a scarce item, with a payment service on the heap.
    private static final class Orders implements EntitySimulation.Model, Shop.Payments {
        private final Set<String> payments = new TreeSet<>();
        private final Set<String> refunds = new TreeSet<>();
        private final Map<String, Set<String>> events = new TreeMap<>();
        private long supplied;
        private int orders;

        @Override
        public void next(EntitySimulation.Client client) {
            if (client.random().nextInt(3) == 0) {
                supplied++;
                client.ask(Shop.STOCK, "apple", new Shop.Supply(1, 5, ""));
            } else {
                String card = client.random().nextInt(4) == 0 ? "declined" : "visa";
                Duration timeout =
                        Duration.ofMillis(
                                client.random().nextInt(3) == 0
                                        ? 120_000
                                        : client.random().nextInt(2_000));
                client.ask(Shop.ORDER, "o" + orders++, new Shop.Place("apple", card, timeout));
            }
        }

        @Override
        public Tasks tasks() {
            return Shop.tasks(this)
                    .and(
                            Shop.webhooks((order, event) ->
                                    events.computeIfAbsent(order, _ -> new LinkedHashSet<>())
                                            .add(event)));
        }

        @Override
        public boolean charge(String payment, String card, long price) {
            if (card.equals("visa")) {
                payments.add(payment);
            }
            return card.equals("visa");
        }

        @Override
        public void refund(String payment) {
            refunds.add(payment);
        }

        @Override
        public void check(EntitySimulation.Client client) {
            List<String> paid =
                    client.askEach(Shop.ORDER, new Shop.AwaitEnd()).values().stream()
                            .filter(order -> order.stage() == Stage.PAID)
                            .map(Shop.Order::note)
                            .toList();
            payments.removeAll(refunds);
            assertThat(events.values())
                    .hasSize(orders)
                    .allMatch(one ->
                            String.join(" ", one).matches("PLACED (REMINDER )?(PAID|CANCELLED)"));
            assertThat(paid).isNotEmpty().containsExactlyInAnyOrderElementsOf(payments);
            assertThat(client.ask(Shop.STOCK, "apple", new Shop.Supply(0, 5, "")).count())
                    .isEqualTo(supplied - paid.size());
        }
    }

    @Test
    void eachOrderIsPaidOnceOrUndone() {
        EntitySimulation.of(Shop.ENTITIES, Orders::new).seeds(2, 1).run();
    }

    @Test
    @Tag("full")
    void ordersAndItemsAreFound(@TempDir Path directory) {
        try (Quorate node =
                Quorate.startSingle(
                        directory, Shop.ENTITIES.with(ShopQueries.ORDERS, ShopQueries.ITEMS))) {
            Function<String, String> shop =
                    line -> Shop.execute(node, List.of(line.split(" ", -1)));
            node.register(new Orders().tasks());
            var _ = shop.apply("stock apple 5 3 crisp red apples");
            var _ = shop.apply("stock cherry 0 9 red cherries");
            var _ = shop.apply("stock pear 1 2 green pears");
            var _ = shop.apply("order o1 apple visa");
            var _ = shop.apply("order o2 apple visa");
            var _ = shop.apply("order o3 pear declined");

            assertThat(ShopQueries.ordersOf(node.queries(), "visa", "").items())
                    .extracting(Map.Entry::getKey)
                    .containsExactly("o1", "o2");
            assertThat(shop.apply("list")).isEqualTo("[[pear, apple, cherry]]");
            assertThat(ShopQueries.sales(node.queries()))
                    .extracting(Row::values)
                    .containsExactly(Tuple.of("apple", 2L, 6L));
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() ->
                            assertThat(
                                            ShopQueries.search(node.queries(), "Red APP", "")
                                                    .page()
                                                    .items())
                                    .extracting(Hit::key)
                                    .containsExactly("apple"));
        }
    }

    record Cheapest(String token) implements Read<Listed> {}

    record Listed(List<String> items, String next) {}

    @Test
    @Tag("full")
    void aClientContinuesAPageAndIsRefusedADamagedToken(@TempDir Path directory)
            throws IOException {
        Procedures procedures =
                Procedures.of()
                        .query(
                                Cheapest.class,
                                (node, cheapest) -> {
                                    var page =
                                            ShopQueries.cheapest(node.queries(), cheapest.token())
                                                    .map(Row::key);
                                    return new Listed(page.items(), page.next());
                                });
        try (Quorate node =
                        Quorate.builder(directory)
                                .setting(
                                        "redis.listen",
                                        "127.0.0.1:" + new FreePorts(new Random()).any())
                                .machines(Shop.ENTITIES.with(ShopQueries.ITEMS))
                                .procedures(procedures)
                                .start();
                QuorateListener listener = QuorateListener.start(node);
                QuorateClient client =
                        QuorateClient.builder("127.0.0.1:" + listener.address().getPort())
                                .deadline(TIMEOUT)
                                .connect()) {
            IntStream.rangeClosed(1, 21)
                    .forEach(price ->
                            Shop.execute(node, List.of("stock", "i" + price, "1", "" + price)));
            String token = client.call(new Cheapest("")).next();
            assertThat(client.call(new Cheapest(token))).isEqualTo(new Listed(List.of("i21"), ""));
            assertThatThrownBy(() -> client.call(new Cheapest(token.substring(1))))
                    .isInstanceOf(Refusal.class)
                    .hasMessageContaining("damaged");
        }
    }
}

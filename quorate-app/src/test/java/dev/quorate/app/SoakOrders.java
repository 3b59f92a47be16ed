package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.QuorateClient;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// The customers of the shop, and the audit of its orders, stock, payments, webhooks and indexes.
/// An order's key is also its card.
final class SoakOrders {
    record Place(String item, String card, Duration timeout) implements Write<Void> {}

    record Order(String stage, String item, String card, String note) {}

    record AwaitEnd() implements Read<Order> {}

    record Stock(long count) {}

    record Supply(long count, long price, String description) implements Write<Stock> {}

    record OrdersOf(String card) implements Read<List<String>> {}

    record Search(String words) implements Read<List<String>> {}

    record Sales() implements Read<Map<String, Long>> {}

    private static final List<String> ITEMS =
            List.of("truffle", "apple", "pear", "plum", "fig", "lime");
    private static final String SCARCE = ITEMS.getFirst();
    private static final int OPEN_MAX = 100;

    private final SoakCalls calls;
    private final SoakPayments payments;
    private final SoakPages pages;
    private final Random random;
    private final SequencedMap<String, Place> open = new LinkedHashMap<>();
    private final Map<String, Order> ended = new HashMap<>();

    SoakOrders(SoakCalls calls, SoakPayments payments, long seed) {
        this.calls = calls;
        this.payments = payments;
        pages = new SoakPages(calls);
        random = new Random(seed);
    }

    void supply(QuorateClient client) {
        ITEMS.forEach(item -> supply(client, item, supplied(item)));
    }

    private Stock supply(QuorateClient client, String item, long count) {
        String id = Long.toString(random.nextLong());
        return calls.call(() ->
                client.entity("stock", item).once(id).ask(new Supply(count, 5, "a ripe " + item)));
    }

    private static long supplied(String item) {
        return item.equals(SCARCE) ? 5 : Integer.MAX_VALUE;
    }

    void step(QuorateClient client) {
        String key = "o" + (open.size() + ended.size());
        Place place =
                new Place(
                        ITEMS.get(random.nextInt(ITEMS.size())),
                        random.nextInt(20) == 0 ? "declined" : key,
                        Duration.ofMillis(random.nextInt(5) == 0 ? random.nextInt(500) : 20_000));
        calls.call(() -> client.entity("order", key).once("place").ask(place));
        open.put(key, place);
        if (!place.card().equals(key)) {
            pages.placed(key, place.item());
        }
        if (random.nextInt(5) == 0) {
            pages.readNext(client);
        }
        if (place.card().equals(key) && random.nextInt(5) == 0) {
            assertThat(calls.call(() -> client.call(new OrdersOf(key)))).containsExactly(key);
        }
        if (random.nextInt(20) == 0) {
            search(client);
        }
        if (open.size() > OPEN_MAX) {
            awaitOldest(client);
        }
    }

    private void search(QuorateClient client) {
        String item = ITEMS.get(1 + random.nextInt(ITEMS.size() - 1));
        assertThat(calls.call(() -> client.call(new Search(item)))).containsExactly(item);
    }

    void awaitAll(QuorateClient client) {
        while (!open.isEmpty()) {
            awaitOldest(client);
        }
    }

    private void awaitOldest(QuorateClient client) {
        Map.Entry<String, Place> oldest = open.pollFirstEntry();
        Place place = oldest.getValue();
        Order order = read(client, oldest.getKey());
        boolean isJustified =
                switch (order.note()) {
                    case "timeout" -> true;
                    case "declined" -> place.card().equals("declined");
                    case "sold out" -> place.item().equals(SCARCE);
                    default -> place.card().equals(payments.cards.get(order.note()));
                };
        assertThat(isJustified).as("%s has ended as %s", oldest, order).isTrue();
        assertThat(order)
                .isEqualTo(
                        new Order(
                                payments.cards.containsKey(order.note()) ? "PAID" : "CANCELLED",
                                place.item(),
                                place.card(),
                                order.note()));
        ended.put(oldest.getKey(), order);
    }

    private Order read(QuorateClient client, String key) {
        return calls.call(() -> client.entity("order", key).ask(new AwaitEnd()));
    }

    private void verifyWebhooks(String key, Order order) {
        assertThat(payments.eventsOf(key))
                .as("the webhooks of %s", key)
                .isIn(
                        List.of("PLACED", order.stage()),
                        List.of("PLACED", "REMINDER", order.stage()));
    }

    /// Audits the shop, whose outboxes must be empty.
    void verify(QuorateClient client) {
        ended.keySet().stream()
                .gather(Gatherers.mapConcurrent(32, key -> Map.entry(key, read(client, key))))
                .forEach(found ->
                        assertThat(found.getValue())
                                .as(found.getKey())
                                .isEqualTo(ended.get(found.getKey())));
        ended.forEach(this::verifyWebhooks);
        pages.verify(client);
        List<Order> paid =
                ended.values().stream().filter(order -> order.stage().equals("PAID")).toList();
        assertThat(Set.copyOf(payments.cards.values()).size())
                .as("one id for each order")
                .isEqualTo(payments.cards.size());
        Map<String, String> kept = new HashMap<>(payments.cards);
        kept.keySet().removeAll(payments.refunds);
        paid.forEach(order ->
                assertThat(kept.remove(order.note()))
                        .as("the payment of %s", order)
                        .isEqualTo(order.card()));
        assertThat(kept).as("payments of cancelled orders").isEmpty();
        Map<String, Long> sold =
                paid.stream().collect(Collectors.groupingBy(Order::item, Collectors.counting()));
        assertThat(calls.call(() -> client.call(new Sales()))).isNotEmpty().isEqualTo(sold);
        for (String item : ITEMS) {
            assertThat(supply(client, item, 0).count())
                    .as("the stock of %s", item)
                    .isEqualTo(supplied(item) - sold.getOrDefault(item, 0L));
        }
        search(client);
        SoakRun.print(
                "%d orders, %d paid, %d refunds"
                        .formatted(ended.size(), paid.size(), payments.refunds.size()));
    }
}

package dev.quorate.examples.manual;

import dev.quorate.api.NotYet;
import dev.quorate.api.ReadLevel;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.ServiceClient;
import dev.quorate.node.Shards;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.types.RequestId;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// The number of items per article: a movable service, and calls of it.
final class Stock implements MovableState<Long, Long, Long, Map<String, Long>> {
    static final Service<Long, Long, Long> SERVICE = Json.service("stock", Stock::new);

    private final Map<String, Long> items = new TreeMap<>();

    @Override
    public Long apply(ServiceCommand<Long> change) {
        if (items.getOrDefault(change.key(), 0L) + change.command() < 0) {
            throw new CommandRefused("not enough " + change.key());
        }
        return items.merge(change.key(), change.command(), Long::sum);
    }

    @Override
    public Long query(String article, Long atLeast) {
        long count = items.getOrDefault(article, 0L);
        if (count < atLeast) {
            throw new NotYet();
        }
        return count;
    }

    @Override
    public Map<String, Long> save() {
        return items;
    }

    @Override
    public void load(Map<String, Long> saved) {
        items.putAll(saved);
    }

    @Override
    public Collection<String> keys() {
        return items.keySet();
    }

    @Override
    public Map<String, Long> save(String article) {
        return Map.of(article, items.getOrDefault(article, 0L));
    }

    @Override
    public void add(Map<String, Long> saved) {
        items.putAll(saved);
    }

    @Override
    public void remove(String article) {
        items.remove(article);
    }

    static long deliver(Quorate node) {
        ServiceClient<Long, Long, Long> stock = node.service(Stock.SERVICE);
        stock.write("bolts", 50L);
        return stock.withDeadline(Duration.ofSeconds(30)).read("bolts", 100L); // waits for 100
    }

    static CompletableFuture<Long> estimate(ServiceClient<Long, Long, Long> stock) {
        return stock.readAsync("bolts", 0L, ReadLevel.LOCAL, Duration.ofSeconds(1))
                .thenApply(reading -> reading.answer());
    }

    static long sell(ServiceClient<Long, Long, Long> stock, Map<String, String> outbox) {
        String id = outbox.computeIfAbsent("order 17", _ -> Shards.newRequestId().toString());
        return stock.writeOnce(RequestId.parse(id), "bolts", -5L);
    }
}

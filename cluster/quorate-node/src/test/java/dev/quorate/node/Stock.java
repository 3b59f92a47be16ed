package dev.quorate.node;

import dev.quorate.api.NotYet;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// Numbers of things in stock, by key.
final class Stock implements MovableState<Stock.Change, Integer, Integer, Map<String, Integer>> {
    static final Service<Change, Integer, Integer> SERVICE = Json.service("stock", Stock::new);

    private final Map<String, Integer> counts = new TreeMap<>();

    /// A delivery or a sale.
    sealed interface Change {
        record Delivered(int count) implements Change {}

        record Sold(int count, String to) implements Change {}
    }

    @Override
    public Integer apply(ServiceCommand<Change> command) {
        int change =
                switch (command.command()) {
                    case Change.Delivered(int count) -> count;
                    case Change.Sold(int count, _) -> -count;
                };
        int now = counts.getOrDefault(command.key(), 0) + change;
        if (now < 0) {
            throw new CommandRefused("only " + (now - change) + " left");
        }
        counts.put(command.key(), now);
        return now;
    }

    /// Waits until there are at least that many.
    @Override
    public Integer query(String key, Integer atLeast) {
        int count = counts.getOrDefault(key, 0);
        if (count < atLeast) {
            throw new NotYet();
        }
        return count;
    }

    @Override
    public Map<String, Integer> save() {
        return counts;
    }

    @Override
    public void load(Map<String, Integer> saved) {
        counts.putAll(saved);
    }

    @Override
    public Collection<String> keys() {
        return counts.keySet();
    }

    @Override
    public Map<String, Integer> save(String key) {
        return Map.of(key, counts.getOrDefault(key, 0));
    }

    @Override
    public void add(Map<String, Integer> saved) {
        counts.putAll(saved);
    }

    @Override
    public void remove(String key) {
        counts.remove(key);
    }
}

package dev.quorate.service;

import dev.quorate.api.NotYet;
import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/// A service with a number per key. Queries ask for a number of at least `query`, and wait for it.
public class Counters implements MovableState<Long, Long, Long, Map<String, Long>> {
    public static final Codec<Long> NUMBER =
            new Codec<>() {
                @Override
                public Bytes encode(Long value) {
                    return Bytes.utf8(value.toString());
                }

                @Override
                public Long decode(Bytes encoded) {
                    return Long.parseLong(encoded.toUtf8());
                }
            };

    public static final Codec<Map<String, Long>> TABLE =
            new Codec<>() {
                @Override
                public Bytes encode(Map<String, Long> value) {
                    StringBuilder text = new StringBuilder();
                    value.forEach((key, count) -> text.append(key + "=" + count + ";"));
                    return Bytes.utf8(text.toString());
                }

                @Override
                public Map<String, Long> decode(Bytes encoded) {
                    Map<String, Long> table = new TreeMap<>();
                    for (String row : encoded.toUtf8().split(";", -1)) {
                        if (!row.isEmpty()) {
                            String[] parts = row.split("=", -1);
                            table.put(parts[0], Long.parseLong(parts[1]));
                        }
                    }
                    return table;
                }
            };

    public final Map<String, Long> counts = new TreeMap<>();

    public Counters() {}

    /// The service under a name.
    public static Service<Long, Long, Long> named(String name) {
        return Service.of(name, Counters::new, new Service.Codecs<>(NUMBER, NUMBER, NUMBER, TABLE));
    }

    @Override
    public Long apply(ServiceCommand<Long> command) {
        if (command.command() < 0) {
            throw new CommandRefused("a counter never goes back");
        }
        return counts.merge(command.key(), command.command(), Long::sum);
    }

    @Override
    public Long query(String key, Long atLeast) {
        long count = counts.getOrDefault(key, 0L);
        if (count < atLeast) {
            throw new NotYet();
        }
        return count;
    }

    @Override
    public Map<String, Long> save() {
        return counts;
    }

    @Override
    public void load(Map<String, Long> saved) {
        counts.putAll(saved);
    }

    @Override
    public Collection<String> keys() {
        return counts.keySet();
    }

    @Override
    public Map<String, Long> save(String key) {
        return Map.of(key, counts.getOrDefault(key, 0L));
    }

    @Override
    public void add(Map<String, Long> saved) {
        counts.putAll(saved);
    }

    @Override
    public void remove(String key) {
        counts.remove(key);
    }
}

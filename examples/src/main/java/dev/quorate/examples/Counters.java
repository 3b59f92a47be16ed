package dev.quorate.examples;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.ServiceClient;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/// A number per key, as a service on the heap; [Counter] is the same as an entity.
public final class Counters implements ServiceState<Long, Void, Long, Map<String, Long>> {
    static final Service<Long, Void, Long> SERVICE = Json.service("counters", Counters::new);

    private final Map<String, Long> counts = new TreeMap<>();

    @Override
    public Long apply(ServiceCommand<Long> add) {
        return counts.merge(add.key(), add.command(), Long::sum);
    }

    @Override
    public Long query(String key, Void unused) {
        return counts.getOrDefault(key, 0L);
    }

    @Override
    public Map<String, Long> save() {
        return counts;
    }

    @Override
    public void load(Map<String, Long> saved) {
        counts.putAll(saved);
    }

    /// Counts the starts of this program.
    public static void main(String[] args) {
        try (Quorate node = Quorate.startSingle(Path.of(args[0]), Services.of(SERVICE))) {
            ServiceClient<Long, Void, Long> counters = node.service(SERVICE);
            System.out.println("start " + counters.write("starts", 1L));
        }
    }
}

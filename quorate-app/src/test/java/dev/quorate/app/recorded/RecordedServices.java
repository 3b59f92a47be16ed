package dev.quorate.app.recorded;

import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A service, a setting and a sequence; from cluster version 2 on.
final class RecordedServices implements RecordedProgram {
    record Deposit(long cents, String text) {}

    static final class Totals implements MovableState<Deposit, String, Long, Map<String, Long>> {
        private final Map<String, Long> totals = new TreeMap<>();

        @Override
        public Long apply(ServiceCommand<Deposit> deposit) {
            return totals.merge(deposit.key(), deposit.command().cents(), Long::sum);
        }

        @Override
        public Long query(String key, String unused) {
            return totals.getOrDefault(key, 0L);
        }

        @Override
        public Map<String, Long> save() {
            return totals;
        }

        @Override
        public Map<String, Long> save(String key) {
            return Map.of(key, query(key, ""));
        }

        @Override
        public void load(Map<String, Long> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return totals.keySet();
        }

        @Override
        public void add(Map<String, Long> saved) {
            totals.putAll(saved);
        }

        @Override
        public void remove(String key) {
            totals.remove(key);
        }
    }

    private static final Service<Deposit, String, Long> TOTALS =
            Json.service("totals", Totals::new);

    @Override
    public Quorate start(Path directory) {
        return Quorate.start(QuorateConfig.load(directory), Services.of(TOTALS));
    }

    @Override
    public void write(Quorate node, int number) {
        node.service(TOTALS).write("k" + number, new Deposit(number + 1, "größe"));
        node.service(TOTALS).write("k" + number / 2, new Deposit(100, ""));
        node.settings().set("last", Long.toString(node.sequences().next("numbers")));
    }

    @Override
    public List<String> read(Quorate node) {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < KEYS; i++) {
            lines.add("k" + i + " " + node.service(TOTALS).read("k" + i, ""));
        }
        long last = Long.parseLong(String.valueOf(node.settings().get("last")));
        lines.add(
                "the sequence is above " + last + ": " + (node.sequences().next("numbers") > last));
        return lines;
    }
}

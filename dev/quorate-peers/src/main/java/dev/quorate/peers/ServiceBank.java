package dev.quorate.peers;

import dev.quorate.node.Json;
import dev.quorate.node.ServiceClient;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Accounts as a service of Quorate. Each call goes through any node.
final class ServiceBank implements Bank {
    private static final Service<Long, Long, Long> BALANCES =
            Json.service("balances", Balances::new);
    private static final long SNAPSHOT_NANOS = 1_000_000_000;

    private final QuorateSystem cluster;
    private final List<ServiceClient<Long, Long, Long>> clients;
    private final AtomicLong snapshotNanos = new AtomicLong(System.nanoTime());

    /// Commands add to a balance; any query returns the sum of all.
    private static final class Balances
            implements TransactionalState<Long, Long, Long, Map<String, Long>> {
        private final Map<String, Long> balances = new TreeMap<>();

        @Override
        public Long apply(ServiceCommand<Long> add) {
            return balances.merge(add.key(), add.command(), Long::sum);
        }

        @Override
        public Long query(String key, Long unused) {
            return balances.values().stream().mapToLong(Long::longValue).sum();
        }

        @Override
        public Map<String, Long> save() {
            return balances;
        }

        @Override
        public Map<String, Long> save(String key) {
            return Map.of(key, balances.getOrDefault(key, 0L));
        }

        @Override
        public void load(Map<String, Long> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return balances.keySet();
        }

        @Override
        public void add(Map<String, Long> saved) {
            balances.putAll(saved);
        }

        @Override
        public void remove(String key) {
            balances.remove(key);
        }
    }

    ServiceBank(Setup setup) throws IOException {
        cluster = QuorateSystem.start(setup, Services.of(BALANCES));
        clients = cluster.nodes().stream().map(node -> node.service(BALANCES)).toList();
    }

    private static <T> T any(List<T> all) {
        return all.get(ThreadLocalRandom.current().nextInt(all.size()));
    }

    @Override
    public void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        var _ =
                any(clients)
                        .writeAsync("account:" + ThreadLocalRandom.current().nextInt(ACCOUNTS), 0L)
                        .whenComplete((_, failure) -> done.accept(failure));
    }

    @Override
    public void transfer(int from, int to) {
        List<String> keys = List.of("account:" + from, "account:" + to);
        any(cluster.nodes())
                .transact(
                        keys,
                        tx ->
                                tx.write(BALANCES, keys.getFirst(), -1L)
                                        + tx.write(BALANCES, keys.getLast(), 1L));
    }

    /// True once a second.
    boolean isSnapshotDue() {
        long last = snapshotNanos.get();
        long now = System.nanoTime();
        return now - last >= SNAPSHOT_NANOS && snapshotNanos.compareAndSet(last, now);
    }

    /// Adds all balances in a snapshot.
    void snapshot() {
        long total =
                cluster.nodes().getFirst().snapshot(all -> all.readEach(BALANCES, 0L)).stream()
                        .mapToLong(Long::longValue)
                        .sum();
        if (total != 0) {
            throw new IllegalStateException("the accounts have " + total + " in all");
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}

package dev.quorate.internal.sim.workload;

import dev.quorate.internal.sim.world.PlantedBug;
import dev.quorate.node.Json;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The clients of a [BankModel], beside services whose commands and timers fail half way or never
/// advance. Their states count every call, so replicas differ if they disagree on a single wake.
public final class FailingServices implements ServiceSimulation.Model {
    private enum Bug {
        APPLY_THROWS,
        WAKE_THROWS,
        WAKE_TIME_THROWS,
        WAKE_STALLS
    }

    private static final List<Service<Long, Boolean, Long>> FAILING =
            Stream.of(Bug.values())
                    .map(bug -> Json.service(PlantedBug.SERVICE_PREFIX + bug, () -> new Calls(bug)))
                    .toList();

    public static final Services SERVICES =
            Services.of(
                    Stream.concat(BankModel.BANKS.stream(), FAILING.stream())
                            .toArray(Service<?, ?, ?>[]::new));

    /// Also an account of the bank, so that it is locked and moved.
    private static final String KEY = "ada";

    private final BankModel bank = new BankModel();
    private long failedCommands;

    private static final class Calls
            implements MovableState<Long, Boolean, Long, Map<String, Long>> {
        private final Bug bug;
        private final Map<String, Long> calls = new TreeMap<>();

        Calls(Bug bug) {
            this.bug = bug;
        }

        private void failAt(Bug place) {
            if (bug == place) {
                throw new PlantedBug();
            }
        }

        @Override
        public Long apply(ServiceCommand<Long> add) {
            long count = calls.merge(add.key(), add.command(), Long::sum);
            failAt(Bug.APPLY_THROWS);
            return count;
        }

        @Override
        public Long query(String key, Boolean unused) {
            return calls.getOrDefault(key, 0L);
        }

        @Override
        public long wakeAtMicros() {
            if (calls.isEmpty() || bug == Bug.APPLY_THROWS) {
                return Long.MAX_VALUE;
            }
            failAt(Bug.WAKE_TIME_THROWS);
            return 0;
        }

        @Override
        public void wake(long stampMicros) {
            calls.replaceAll((_, count) -> count + 1);
            failAt(Bug.WAKE_THROWS);
        }

        @Override
        public Map<String, Long> save() {
            return calls;
        }

        @Override
        public Map<String, Long> save(String key) {
            return Map.of(key, query(key, false));
        }

        @Override
        public void load(Map<String, Long> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return calls.keySet();
        }

        @Override
        public void add(Map<String, Long> saved) {
            calls.putAll(saved);
        }

        @Override
        public void remove(String key) {
            calls.remove(key);
        }
    }

    @Override
    public void next(ServiceSimulation.Client client) {
        int kind = client.random().nextInt(3 * FAILING.size());
        if (kind >= FAILING.size()) {
            bank.next(client);
            return;
        }
        client.write(
                FAILING.get(kind),
                KEY,
                1L,
                reply -> {
                    boolean hasFailed = reply instanceof ServiceSimulation.Reply.Refusal<Long>;
                    if (hasFailed != (kind == 0)) {
                        throw new AssertionError(FAILING.get(kind) + " has replied " + reply);
                    }
                    failedCommands += hasFailed ? 1 : 0;
                });
    }

    @Override
    public void check(ServiceSimulation.State end) {
        bank.check(end);
        long applied = end.read(FAILING.getFirst(), KEY, false);
        if (applied != failedCommands) {
            throw new AssertionError(
                    failedCommands + " commands have failed, and " + applied + " have begun");
        }
    }
}

package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.world.ApplicationMachine;
import dev.quorate.node.Json;
import dev.quorate.node.ServiceFullException;
import dev.quorate.node.ServiceSizes;
import dev.quorate.node.TransactionClient;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A service outgrows the memory budget of one node, through writes and transactions on the others.
/// Sizes count keys, because a measurement of the heap would not be deterministic.
public final class GrowingService {
    private static final Service<String, Boolean, String> LARGE = Json.service("large", Texts::new);
    private static final Service<String, Boolean, String> SMALL = Json.service("small", Texts::new);

    /// With the bank, which every scripted run audits.
    public static final Services SERVICES =
            Services.of(LARGE, SMALL, BankModel.BANKS.get(0), BankModel.BANKS.get(1));

    private static final int BUDGET = 40;

    /// Writes that may pass until the next measurement is published.
    private static final int SLACK = 6;

    private static final long PAUSE_NANOS = 150_000_000;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final SimCluster cluster;
    private final ServiceNodes nodes;
    private final NodeId smallest;
    private final Map<NodeId, BudgetGate> gates = new TreeMap<>();
    private final ArrayDeque<String> stored = new ArrayDeque<>();
    private int keys;

    /// A text for each key; the empty text deletes it.
    private static final class Texts
            implements TransactionalState<String, Boolean, String, Map<String, String>> {
        private final Map<String, String> texts = new TreeMap<>();

        @Override
        public String apply(ServiceCommand<String> set) {
            texts.compute(set.key(), (_, _) -> set.command().isEmpty() ? null : set.command());
            return "";
        }

        @Override
        public String query(String key, Boolean unused) {
            return texts.getOrDefault(key, "");
        }

        @Override
        public Map<String, String> save() {
            return texts;
        }

        @Override
        public Map<String, String> save(String key) {
            return texts.containsKey(key) ? Map.of(key, query(key, false)) : Map.of();
        }

        @Override
        public void load(Map<String, String> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return texts.keySet();
        }

        @Override
        public void add(Map<String, String> saved) {
            texts.putAll(saved);
        }

        @Override
        public void remove(String key) {
            texts.remove(key);
        }
    }

    public GrowingService(SimCluster cluster, ServiceNodes nodes) {
        this.cluster = cluster;
        this.nodes = nodes;
        smallest = new NodeId(1L + cluster.random().nextInt(cluster.config().nodes()));
    }

    /// Fills the service, restarts the node with the budget, and empties the service.
    public void play() {
        for (int id = 1; id <= cluster.config().nodes(); id++) {
            startBudget(new NodeId(id));
        }
        onAnotherNode(this::fill);
        onAnotherNode(Writer::requireFull);

        // a node that is down could never withdraw its alert
        cluster.simulation().crash(smallest).run(Duration.ofSeconds(10));
        onAnotherNode(writer -> require(writer.grow(), "a stopped node still limits the service"));
        cluster.simulation().restart(smallest);
        startBudget(smallest);
        cluster.simulation().run(Duration.ofSeconds(10));
        onAnotherNode(Writer::requireFull);

        onAnotherNode(writer -> {
            while (stored.size() > BUDGET / 2) {
                require(writer.write(LARGE, stored.remove(), ""), "a deletion was refused");
            }
        });
        cluster.simulation().run(Duration.ofSeconds(3));
        onAnotherNode(writer -> require(writer.grow(), "deletions have not lifted the limit"));
    }

    private void fill(Writer writer) {
        while (writer.grow()) {
            require(stored.size() <= BUDGET + SLACK, "the service has outgrown its budget");
        }
        require(stored.size() >= BUDGET - 1, "a write within the budget was refused");
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw cluster.unsafe("%s; it has %d keys".formatted(otherwise, stored.size()));
        }
    }

    private void startBudget(NodeId id) {
        nodes.spawn(
                id,
                (node, _) ->
                        gates.put(
                                id,
                                node.startBudget(
                                        () -> sizesOn(id), peer -> cluster.hasLink(id, peer))));
        cluster.simulation().run(Duration.ofMillis(100));
    }

    private ServiceSizes sizesOn(NodeId id) {
        SortedMap<String, Long> sizes = new TreeMap<>();
        cluster.machines(id)
                .values()
                .forEach(machine ->
                        ((ApplicationMachine) machine)
                                .measure(GrowingService::sizeOf)
                                .forEach((name, size) -> sizes.merge(name, size, Long::sum)));
        return new ServiceSizes(sizes, id.equals(smallest) ? BUDGET : 100 * BUDGET);
    }

    private static long sizeOf(@Nullable Object saved) {
        return saved instanceof Map<?, ?> texts ? texts.size() : 0;
    }

    private void onAnotherNode(Consumer<Writer> steps) {
        NodeId id =
                cluster.random()
                        .pick(
                                gates.keySet().stream()
                                        .filter(one -> !one.equals(smallest))
                                        .toList());
        BudgetGate gate = Objects.requireNonNull(gates.get(id));
        boolean[] hasEnded = {false};
        nodes.spawn(
                id,
                (node, client) -> {
                    steps.accept(new Writer(node, client, gate));
                    hasEnded[0] = true;
                });
        cluster.await("a client to end", Duration.ofMinutes(3), () -> hasEnded[0] ? "" : "" + id);
    }

    private final class Writer {
        private final SteppedNode node;
        private final TransactionClient client;
        private final BudgetGate gate;

        Writer(SteppedNode node, TransactionClient client, BudgetGate gate) {
            this.node = node;
            this.client = client.withDeadline(DEADLINE);
            this.gate = gate;
        }

        /// Only growth of the large service is refused.
        void requireFull() {
            for (int i = 0; i < 4; i++) {
                require(!grow(), "the full service has grown");
                require(write(LARGE, stored.element(), "same"), "an overwrite was refused");
                require(write(SMALL, "only", "x".repeat(keys)), "the small service was refused");
            }
        }

        boolean grow() {
            String key = "key" + keys++;
            return write(LARGE, key, "text") && stored.add(key);
        }

        /// Writes directly or in a transaction.
        ///
        /// @return false if the budget has refused it
        boolean write(Service<String, Boolean, String> service, String key, String text) {
            node.scheduler().sleep(PAUSE_NANOS);
            try {
                if (cluster.random().chance(0.5)) {
                    client.transact(List.of(key), tx -> tx.write(service, key, text));
                    return true;
                }
                Outcome outcome = node.scheduler().join(submit(service, key, text));
                require(outcome instanceof Outcome.Applied, "a write has ended with " + outcome);
                return true;
            } catch (ServiceFullException _) {
                return false;
            } catch (CompletionException failure) {
                require(failure.getCause() instanceof ServiceFullException, failure.toString());
                return false;
            }
        }

        private CompletableFuture<Outcome> submit(
                Service<String, Boolean, String> service, String key, String text) {
            VShardId vshard = KeySlot.vshardOf(Bytes.utf8(key).toByteArray());
            Bytes entry =
                    new ServiceRequest(
                                    service.name(), key, service.commands().strict().encode(text))
                            .encode(DataVersion.of(1));
            return gate.submit(
                    service.name(),
                    vshard,
                    entry,
                    DEADLINE,
                    left -> node.shards().submit(vshard, entry, left, Reach.FORWARD),
                    refusal -> refusal);
        }
    }
}

package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.node.EntityClient;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Write;
import dev.quorate.metadata.GroupInfo;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A type with idempotency keys, tasks that fail and messages that wait is retired, and deleted
/// under faults. Nothing of it may stay, and the other type must keep its entities.
public final class DeletedType {
    private static final int KEYS = 6;

    record Order(String key) implements Write<Long> {}

    record Remind() implements Write<Long> {}

    record Charge(long price) {}

    private static final Entity<Long> ORDER =
            Entity.of("order", 0L)
                    .onWrite(
                            Order.class,
                            (order, _) -> {
                                order.start(new Charge(1));
                                return order.set(order.get() + 1);
                            })
                    .onWrite(
                            Remind.class,
                            (_, _) -> {
                                throw new IllegalStateException("it waits");
                            });
    private static final Entity<Long> SHOP =
            Entity.of("shop", 0L)
                    .onWrite(
                            Order.class,
                            (shop, order) -> {
                                shop.send("order", order.key(), new Remind());
                                shop.send("order", order.key(), new Remind());
                                return shop.set(shop.get() + 1);
                            });

    private final SimEntities program;

    /// Prepares a run.
    public DeletedType(SimCluster cluster) {
        Entities both = Entities.of(ORDER, SHOP);
        program = new SimEntities(cluster, both, both);
        program.tasks =
                _ ->
                        Tasks.of()
                                .on(
                                        Charge.class,
                                        (_, _) -> {
                                            throw new IllegalStateException("it waits");
                                        });
    }

    /// Plays the run, and returns its counts.
    public Map<String, Integer> play() {
        try {
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            program.run(this::fill);
            program.atStart = _ -> Entities.of(SHOP).retire("order");
            List.copyOf(program.nodes()).forEach(node -> program.restart(node, () -> {}));
            program.spawn(_ -> deleteAll());
            program.cluster.storm(0.3);

            program.settle();
            check();
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void fill(EntitySimulation.Client client) {
        for (int i = 0; i < KEYS; i++) {
            Order order = new Order("order " + i);
            program.call(
                    false,
                    node -> node.entities().ref(ORDER, order.key()).once("import").ask(order));
            client.ask(SHOP, "main", order);
        }
    }

    private void deleteAll() {
        EntityClient.Deleted nothing = new EntityClient.Deleted(0, 0);
        while (!nothing.equals(
                program.<EntityClient.@Nullable Deleted>call(false, DeletedType::deleteSome))) {
            program.count("steps of a deletion");
        }
    }

    /// Null while the view of the node still shows a former program.
    private static EntityClient.@Nullable Deleted deleteSome(SimEntities.Running node) {
        try {
            return node.entities().deletePartOf("order");
        } catch (IllegalArgumentException _) {
            node.process().sleep(100_000_000);
            return null;
        }
    }

    private void check() {
        ClusterRest rest = new ClusterRest(program);
        Set<String> stored = new TreeSet<>();
        for (GroupInfo group : rest.view().routing().groups()) {
            for (StoredMachine replica : rest.machines(group.id())) {
                stored.addAll(
                        ((EntityMachine) ((StoreMachine) replica).machine()).sizes().keySet());
            }
        }
        if (!stored.equals(Set.of("shop"))) {
            throw program.cluster.unsafe("after a deletion, there are rows of " + stored);
        }
    }
}

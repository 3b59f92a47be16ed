package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.node.Json;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.Since;
import dev.quorate.service.TransactionalState;
import dev.quorate.sim.ServiceSimulation;
import dev.quorate.sim.ServiceSimulation.Client;
import dev.quorate.sim.ServiceSimulation.Reply;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Rehearsed rollouts: compatible changes pass, and the others are named.
@Tag("full")
class RolloutTest {
    private static final int SEEDS = Integer.getInteger("rollout.seeds", 2);

    record Add(long count) {}

    record Item(long count) {}

    record Priced(long count, @Since(2) String currency, @Since(2) List<String> tags) {
        Priced {
            currency = currency == null ? "EUR" : currency;
            tags = tags == null ? List.of() : tags;
        }
    }

    record Noted(long count, String note) {}

    private abstract static class Items<C, A, V>
            implements TransactionalState<C, Long, A, Map<String, V>> {
        private final Map<String, V> values = new TreeMap<>();
        private final V empty;
        private final BiFunction<V, C, V> change;
        private final Function<V, A> reply;

        Items(V empty, BiFunction<V, C, V> change, Function<V, A> reply) {
            this.empty = empty;
            this.change = change;
            this.reply = reply;
        }

        @Override
        public A apply(ServiceCommand<C> one) {
            values.put(
                    one.key(), change.apply(values.getOrDefault(one.key(), empty), one.command()));
            return query(one.key(), 0L);
        }

        @Override
        public A query(String key, Long unused) {
            return reply.apply(values.getOrDefault(key, empty));
        }

        @Override
        public Map<String, V> save() {
            return values;
        }

        @Override
        public Map<String, V> save(String key) {
            return Map.of(key, values.getOrDefault(key, empty));
        }

        @Override
        public void load(Map<String, V> saved) {
            values.putAll(saved);
        }

        @Override
        public Collection<String> keys() {
            return values.keySet();
        }

        @Override
        public void add(Map<String, V> saved) {
            values.putAll(saved);
        }

        @Override
        public void remove(String key) {
            values.remove(key);
        }
    }

    private static final Service<Add, Long, Item> OLD = counting("stock", 1);
    private static final Service<Add, Long, Item> ADDED = counting("coupons", 1);
    private static final Service<Priced, Long, Noted> NEW =
            Json.service(
                    "stock",
                    () ->
                            new Items<Priced, Noted, Priced>(
                                    new Priced(0, "EUR", List.of()),
                                    (item, add) ->
                                            new Priced(
                                                    item.count() + add.count(),
                                                    add.currency(),
                                                    add.tags()),
                                    item -> new Noted(item.count(), "in stock")) {});

    private int heldBack;
    private int additionsUsed;

    private static Service<Add, Long, Item> counting(String name, int factor) {
        return Json.service(
                name,
                () ->
                        new Items<Add, Item, Item>(
                                new Item(0),
                                (item, add) -> new Item(item.count() + factor * add.count()),
                                item -> item) {});
    }

    private final class Deliveries implements ServiceSimulation.Model {
        private final Map<String, Long> expected = new TreeMap<>();

        @Override
        public void next(Client client) {
            String key = "k" + client.random().nextInt(4);
            Priced plain = new Priced(1, "EUR", List.of());
            switch (client.isUpgraded() ? client.random().nextInt(12) : -1) {
                case -1 -> client.write(OLD, key, new Add(1), _ -> count(key));
                case 0 -> client.write(ADDED, key, new Add(1), this::used);
                case 1 -> client.write(NEW, key, new Priced(0, "CHF", List.of("new")), this::used);
                case 2 -> client.read(ADDED, key, 0L, this::used);
                case 3 ->
                        client.transact(
                                List.of(key),
                                tx -> tx.write(NEW, key, plain),
                                reply -> {
                                    if (reply instanceof Reply.Value) {
                                        count(key);
                                    }
                                });
                default -> client.write(NEW, key, plain, _ -> count(key));
            }
        }

        private void count(String key) {
            expected.merge(key, 1L, Long::sum);
        }

        private void used(Reply<?> reply) {
            if (reply instanceof Reply.Value) {
                additionsUsed++;
            } else {
                heldBack++;
            }
        }

        @Override
        public void check(ServiceSimulation.State end) {
            expected.forEach(
                    (key, count) -> assertThat(end.read(NEW, key, 0L).count()).isEqualTo(count));
        }
    }

    @Test
    void addedServicesAndFieldsWaitAndRaiseNoAlarm() {
        ServiceSimulation.rollout(Services.of(OLD), Services.of(NEW, ADDED), Deliveries::new)
                .seeds(1, SEEDS)
                .run();

        assertThat(heldBack).isPositive();
        assertThat(additionsUsed).isPositive();
    }

    @Test
    void aTransactionWaitsForAnAddedService() {
        rehearse(
                Services.of(OLD, ADDED),
                client ->
                        client.transact(
                                List.of("k"),
                                tx -> tx.write(ADDED, "k", new Add(1)),
                                reply -> additionsUsed += reply instanceof Reply.Value ? 1 : 0));

        assertThat(additionsUsed).isPositive();
    }

    @Test
    void aFieldOfACommandWithoutSinceIsNamed() {
        var next =
                Json.service(
                        "stock",
                        () ->
                                new Items<Noted, Item, Item>(
                                        new Item(0),
                                        (item, add) -> new Item(item.count() + add.count()),
                                        item -> item) {});

        assertThatThrownBy(() -> rehearse(next, new Noted(1, "urgent")))
                .hasMessageContainingAll(
                        "-Dquorate.seed=",
                        "the old program cannot read the command",
                        "has no field \"note\"");
    }

    @Test
    void aFieldOfTheStateThatEndsTheWayBackIsNamed() {
        var next =
                Json.service(
                        "stock",
                        () ->
                                new Items<Add, Item, Noted>(
                                        new Noted(0, ""),
                                        (item, add) ->
                                                new Noted(item.count() + add.count(), "seen"),
                                        item -> new Item(item.count())) {});

        assertThatThrownBy(() -> rehearse(next, new Add(1)))
                .hasMessageContainingAll("the old program cannot load", "has no field \"note\"");
    }

    @Test
    void aReplyOfAnotherTypeIsNamed() {
        var next =
                Json.service(
                        "stock",
                        () ->
                                new Items<Add, List<Item>, Item>(
                                        new Item(0),
                                        (item, add) -> new Item(item.count() + add.count()),
                                        List::of) {});

        assertThatThrownBy(() -> rehearse(next, new Add(1)))
                .hasMessageContainingAll("cannot read the reply", "of service stock");
    }

    @Test
    void aCommandWithAnotherEffectIsNamed() {
        assertThatThrownBy(() -> rehearse(counting("stock", 2), new Add(1)))
                .hasMessageContainingAll(
                        "key \"k\" of service stock",
                        "the command {\"count\":1}",
                        "apply it differently");
    }

    private static <C, A> void rehearse(Service<C, Long, A> next, C command) {
        rehearse(Services.of(next), client -> client.write(next, "k", command, _ -> {}));
    }

    private static void rehearse(Services after, Consumer<Client> upgraded) {
        ServiceSimulation.rollout(
                        Services.of(OLD),
                        after,
                        () ->
                                new ServiceSimulation.Model() {
                                    @Override
                                    public void next(Client client) {
                                        if (client.isUpgraded()) {
                                            upgraded.accept(client);
                                        } else {
                                            client.write(OLD, "k", new Add(1), _ -> {});
                                        }
                                    }

                                    @Override
                                    public void check(ServiceSimulation.State end) {
                                        assertThat(end.read(OLD, "k", 0L).count()).isNotNegative();
                                    }
                                })
                .seeds(1, SEEDS)
                .run();
    }
}

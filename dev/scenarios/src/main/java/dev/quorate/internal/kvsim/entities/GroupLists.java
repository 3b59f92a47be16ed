package dev.quorate.internal.kvsim.entities;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.kvsim.EntityScenario;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.transactions.AppendHistory;
import dev.quorate.internal.kvsim.transactions.ListPrefix;
import dev.quorate.internal.kvsim.transactions.SlotList;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Transactions that read lists and append their number, most of them within one group and on its
/// leader. The history must be strictly serializable (rules G2 to G7).
///
/// The same lists are used by single writes, snapshots, and transactions that take locks, while
/// their vShards move.
public final class GroupLists {
    private static final Sorted<Long, Long> ITEMS = Sorted.of("items", Long.class, Long.class);
    private static final int BUSY_CPUS_ONE_IN = 11;
    private static final Duration DEADLINE = Duration.ofMillis(700);

    /// One key in each of these slots. At first, vShard 0 shares its group with vShard 2 or 3.
    private static final List<String> KEYS =
            IntStream.of(0, 1, 2, 16, 32, 33, 48)
                    .mapToObj(slot -> CrossSlotMix.tag(slot) + "list")
                    .toList();

    record Head(int length, long hash) {
        ListPrefix prefix() {
            return new ListPrefix(length, hash);
        }
    }

    /// The reply is the list before it.
    record Append(long number) implements Write<Head> {}

    record Delete() implements Write<Boolean> {}

    record Look() implements Read<Head> {}

    record Items() implements Read<List<Long>> {}

    private enum Kind {
        /// Writes all its keys.
        TRANSFER,
        /// Writes the first key, and reads the others.
        WRITE_SKEW,
        READ_ONLY,
        /// Reads, writes, and then refuses.
        REFUSED,
        /// The body leaves its lane before one of its keys, or after the last.
        SLOW
    }

    /// @param declared how many of the keys it declares
    /// @param slowAt the number of keys after which a slow body is detached
    private record Plan(Kind kind, List<String> keys, int declared, int slowAt) {
        List<String> declaredKeys() {
            return keys.subList(0, declared);
        }

        List<String> written() {
            return switch (kind) {
                case READ_ONLY -> List.of();
                case WRITE_SKEW -> keys.subList(0, 1);
                case TRANSFER, REFUSED, SLOW -> keys;
            };
        }
    }

    private final Entity<Head> type =
            Entity.of("list", new Head(0, 0))
                    .with(ITEMS)
                    .onWrite(Append.class, GroupLists::append)
                    .onWrite(
                            Delete.class,
                            (one, _) -> {
                                one.delete();
                                return true;
                            })
                    .onRead(Look.class, (one, _) -> one.get())
                    .onRead(Items.class, (one, _) -> one.range(ITEMS).values());
    private final AppendHistory history = new AppendHistory();
    private final SimEntities program;

    /// What each run of a body has read. Its result is its index here.
    private final List<Map<Integer, ListPrefix>> runs = new ArrayList<>();

    /// The results of idempotency keys outlive the lists, and a restore needs an empty cluster.
    private boolean usesIdempotencyKeys = true;

    public GroupLists(SimCluster cluster) {
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
    }

    private static int slotOf(String key) {
        return KeySlot.of(key.getBytes(UTF_8));
    }

    private static Head append(EntityHandle<Head> one, Append append) {
        Head before = one.get();
        ListPrefix after = before.prefix().with(append.number());
        one.put(ITEMS, (long) before.length(), append.number());
        one.set(new Head(after.length(), after.hash()));
        return before;
    }

    /// Some runs begin at cluster version 7, and others end with a restore.
    public Map<String, Integer> play() {
        SimCluster cluster = program.cluster;
        int variant = program.random.nextInt(4);
        try {
            program.build = variant == 0 ? ClusterVersion.OLDEST_SERVED : ClusterVersion.LATEST;
            program.effectsOfSlots = _ -> program.count("effects of several slots");
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            KEYS.forEach(program::use);
            if (variant == 1) {
                restore();
            } else {
                program.load(this::some);
                if (cluster.isOneIn(BUSY_CPUS_ONE_IN)) {
                    program.repeat(Duration.ofMillis(150), this::occupyCpus);
                }
                if (variant == 0) {
                    program.upgradeNodes();
                    program.count("upgrades");
                }
                cluster.storm(0.7);
                cluster.simulation().heal();
                cluster.simulation().run(Duration.ofSeconds(1));
                var _ = check();
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    /// Attempts then release their locks before their bodies have begun (rule G1).
    private void occupyCpus() {
        if (!program.hasReadyNode()) {
            return;
        }
        program.spawn(_ ->
                program.call(
                        false,
                        node -> {
                            node.process().limitCpus(0);
                            node.process()
                                    .after(
                                            program.random.pick(List.of(100, 200, 300))
                                                    * 1_000_000L,
                                            () -> node.process().limitCpus(Integer.MAX_VALUE));
                            return true;
                        }));
    }

    private void some(EntitySimulation.Client client) {
        for (int i = 0; i < 4; i++) {
            List<String> keys = new ArrayList<>(KEYS);
            Collections.shuffle(keys, program.random);
            keys = keys.subList(0, program.random.pick(List.of(2, 2, 2, 3)));
            switch (program.random.nextInt(12)) {
                case 0 -> snapshot(client, keys);
                case 1, 2 -> write(client, keys.getFirst());
                default ->
                        transact(
                                new Plan(
                                        program.random.pick(List.of(Kind.values())),
                                        keys,
                                        program.random.chance(0.3) ? 1 : keys.size(),
                                        program.random.nextInt(keys.size() + 1)));
            }
        }
    }

    private void snapshot(EntitySimulation.Client client, List<String> keys) {
        AppendHistory.Call call = history.begin("snapshot", SlotSet.NONE);
        replied(
                call,
                client.snapshot(moment -> {
                    Map<Integer, ListPrefix> reads = new TreeMap<>();
                    keys.forEach(key ->
                            reads.put(slotOf(key), moment.ask(type, key, new Look()).prefix()));
                    return reads;
                }));
    }

    private void write(EntitySimulation.Client client, String key) {
        AppendHistory.Call call = history.begin("write", SlotSet.of(slotOf(key)));
        replied(call, Map.of(slotOf(key), client.ask(type, key, new Append(call.number)).prefix()));
    }

    private AppendHistory.Call begin(Plan plan) {
        return history.begin(
                plan.toString(),
                plan.kind() == Kind.REFUSED
                        ? SlotSet.NONE
                        : SlotSet.of(
                                plan.written().stream().mapToInt(GroupLists::slotOf).toArray()));
    }

    private void transact(Plan plan) {
        if (program.random.chance(0.3)) {
            var _ = onSomeNode(plan, node -> withoutId(node, plan));
            return;
        }
        AppendHistory.Call call = begin(plan);
        RequestId id =
                RequestId.create(
                        program.cluster.simulation().trueTimeMicros() / 1_000, program.random);
        boolean hasKey = usesIdempotencyKeys && program.random.nextBoolean();
        Function<Transaction, Long> body = bodyOf(plan, call);
        // a repetition may take the other way, and must get the same result
        for (int left = program.random.pick(List.of(1, 1, 2)); left > 0; left--) {
            replied(
                    call,
                    readsOf(() ->
                            onSomeNode(
                                    plan,
                                    node ->
                                            hasKey
                                                    ? node.transactions()
                                                            .transactOnce(
                                                                    "once" + call.number,
                                                                    plan.declaredKeys(),
                                                                    Long.class,
                                                                    body)
                                                    : node.transactions()
                                                            .transactOnce(
                                                                    id,
                                                                    plan.declaredKeys(),
                                                                    Long.class,
                                                                    body))));
        }
    }

    private <R> R onSomeNode(Plan plan, Function<SimEntities.Running, R> operation) {
        return program.random.chance(0.85)
                ? program.callLeader(plan.keys().getFirst(), operation)
                : program.call(false, operation);
    }

    /// Each attempt is another transaction.
    private boolean withoutId(SimEntities.Running node, Plan plan) {
        AppendHistory.Call call = begin(plan);
        try {
            replied(
                    call,
                    readsOf(() ->
                            node.transactions()
                                    .withDeadline(DEADLINE)
                                    .transact(plan.declaredKeys(), bodyOf(plan, call))));
            return true;
        } catch (RejectedException rejected) {
            call.withoutEffect();
            throw rejected;
        }
    }

    private Map<Integer, ListPrefix> readsOf(LongSupplier transaction) {
        try {
            return runs.get((int) transaction.getAsLong());
        } catch (Refusal refusal) {
            program.count("refusals");
            return runs.get(Integer.parseInt(refusal.reason(String.class).orElseThrow()));
        }
    }

    /// A node learns which classes of bodies are slow, so the slow ones have their own.
    private Function<Transaction, Long> bodyOf(Plan plan, AppendHistory.Call call) {
        if (plan.kind() == Kind.SLOW) {
            return tx -> body(tx, plan, call);
        }
        return tx -> body(tx, plan, call);
    }

    private long body(Transaction tx, Plan plan, AppendHistory.Call call) {
        Map<Integer, ListPrefix> reads = new TreeMap<>();
        for (String key : plan.keys()) {
            detachAt(plan, reads.size());
            Head before =
                    plan.written().contains(key)
                            ? tx.ask(type, key, new Append(call.number))
                            : tx.ask(type, key, new Look());
            reads.put(slotOf(key), before.prefix());
        }
        detachAt(plan, reads.size());
        runs.add(reads);
        if (plan.kind() == Kind.REFUSED) {
            throw new Refusal(String.valueOf(runs.size() - 1));
        }
        return runs.size() - 1L;
    }

    private void detachAt(Plan plan, int usedKeys) {
        if (plan.kind() == Kind.SLOW && plan.slowAt() == usedKeys) {
            program.handlerTime.detach();
        }
    }

    private void replied(AppendHistory.Call call, Map<Integer, ListPrefix> reads) {
        if (!history.replied(call, reads)) {
            throw program.cluster.unsafe("the repetition of " + call + " has read " + reads);
        }
    }

    private Map<String, List<Long>> lists() {
        Map<String, List<Long>> all = new TreeMap<>();
        program.run(
                client -> KEYS.forEach(key -> all.put(key, client.ask(type, key, new Items()))));
        return all;
    }

    /// Ends the load, and returns the lists.
    private Map<String, List<Long>> check() {
        program.settle();
        program.handlerTime.awaitDetachedCalls();
        Map<String, List<Long>> all = lists();
        Map<Integer, SlotList> bySlot = new TreeMap<>();
        all.forEach((key, numbers) -> {
            SlotList list = new SlotList();
            numbers.forEach(number -> list.items.add(new SlotList.Item(number, 0)));
            bySlot.put(slotOf(key), list);
        });
        String error = history.findError(bySlot);
        if (error != null) {
            throw program.cluster.unsafe(error);
        }
        return all;
    }

    /// Each restored list must begin its final one, with all of a transaction or nothing.
    private void restore() {
        usesIdempotencyKeys = false;
        EntityScenario.Moments archive = new EntityScenario.Moments(program);
        archive.record(this::some);
        Map<String, List<Long>> last = check();
        program.run(client -> KEYS.forEach(key -> client.ask(type, key, new Delete())));
        EntityScenario.awaitEmpty(program);
        SimArchive.restore(program, archive.any(program.random));
        program.settle();
        Map<String, List<Long>> restored = lists();
        Set<Long> kept =
                restored.values().stream().flatMap(List::stream).collect(Collectors.toSet());
        last.forEach((key, numbers) -> {
            List<Long> expected = numbers.stream().filter(kept::contains).toList();
            if (!expected.equals(restored.get(key))
                    || !expected.equals(numbers.subList(0, expected.size()))) {
                throw program.cluster.unsafe(
                        key
                                + " had "
                                + numbers
                                + ", and is restored as "
                                + restored.get(key)
                                + "; expected "
                                + expected);
            }
        });
        program.count("restores");
    }
}

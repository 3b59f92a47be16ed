package dev.quorate.kvsim.entities;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.kvsim.StoreScenario;
import dev.quorate.kvsim.cluster.ClusterRest;
import dev.quorate.kvsim.redis.CrossSlotMix;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.sim.SimCluster;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// One node sends a burst of slow writes, reads or timers to a group, and another one keeps calling
/// it.
///
/// Rule G1: otherwise each of its calls would wait for the whole burst, and the leader would be
/// taken for stalled.
public final class LaneBursts {
    private static final int BURST = 60;
    private static final long HANDLER_NANOS = 15_000_000;

    /// A message passes the lane about ten times, and each step may queue behind a handler.
    private static final int HANDLERS_PER_CALL_MAX = BURST / 2;

    private static final String TAG = "{burst}";

    private enum Kind {
        WRITES,
        READS,
        TIMERS
    }

    /// The reply is how many came before it.
    record SlowWrite() implements Write<Long> {}

    record SlowRead() implements Read<Long> {}

    record Wake(long atMicros) implements Write<Long> {}

    record QuickWrite() implements Write<Long> {}

    record QuickRead() implements Read<Long> {}

    record Send() implements Write<Long> {}

    record Await(long count) implements Read<Long> {}

    private enum Probe {
        WRITE,
        READ,
        MESSAGE
    }

    private final Entity<Long> type =
            Entity.of("burst", 0L)
                    .onWrite(SlowWrite.class, (one, _) -> slowly(one.set(one.get() + 1) - 1))
                    .onRead(SlowRead.class, (one, _) -> slowly(one.get()))
                    .onTimer(one -> slowly(one.get()))
                    .onWrite(
                            Wake.class,
                            (one, wake) -> {
                                one.wakeAt(Instant.EPOCH.plus(wake.atMicros(), ChronoUnit.MICROS));
                                return one.set(1L);
                            })
                    .onWrite(QuickWrite.class, (one, _) -> one.set(one.get() + 1))
                    .onWrite(
                            Send.class,
                            (one, _) -> {
                                one.send("burst", TAG + "target", new QuickWrite());
                                return 0L;
                            })
                    .onRead(
                            Await.class,
                            (one, await) -> {
                                if (one.get() < await.count()) {
                                    throw new NotYet();
                                }
                                return one.get();
                            })
                    .onRead(QuickRead.class, (one, _) -> one.get());
    private final SimEntities program;
    private final SimCluster cluster;
    private int slowRuns;
    private long messages;
    private @Nullable NodeId sender;

    public LaneBursts(SimCluster cluster) {
        this.cluster = cluster;
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
    }

    private long slowly(long result) {
        slowRuns++;
        program.occupyLane(TAG, HANDLER_NANOS);
        return result;
    }

    public Map<String, Integer> play() {
        try {
            program.stepNanos = 20_000;
            program.startWithoutFaults(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments());
            program.run(client -> client.ask(type, TAG, new QuickWrite()));
            program.settle();
            cluster.simulation().run(Duration.ofSeconds(2)); // until all links are up
            Kind kind = program.random.pick(List.of(Kind.values()));
            program.spawn(_ -> program.callLeader(TAG, node -> burst(node, kind)));
            cluster.await(
                    "the burst", ClusterRest.LIMIT, () -> slowRuns > 0 ? "" : "it has not begun");
            if (slowRuns > HANDLERS_PER_CALL_MAX) {
                throw cluster.unsafe("the lane has run " + slowRuns + " slow handlers in one step");
            }
            program.run(_ -> {
                while (slowRuns < BURST) {
                    int before = slowRuns;
                    Probe probe = program.random.pick(List.of(Probe.values()));
                    var _ =
                            program.callAny(
                                    node -> !node.process().id.equals(sender),
                                    node -> call(node, probe));
                    if (slowRuns - before > HANDLERS_PER_CALL_MAX) {
                        throw cluster.unsafe(
                                "%s has waited for %d handlers of a burst of %s"
                                        .formatted(probe, slowRuns - before, kind));
                    }
                }
            });
            program.settle();
            waitBehindALock();
            program.count("bursts of " + kind.name().toLowerCase(Locale.ROOT));
            return program.counts;
        } finally {
            program.close();
        }
    }

    /// Rule G6: otherwise one lock would send ever more transactions to the locks.
    private void waitBehindALock() {
        String first = CrossSlotMix.tag(0);
        String held = CrossSlotMix.tag(1);
        List<String> acrossGroups = List.of(held, CrossSlotMix.tag(KeySlot.PER_VSHARD));
        AtomicBoolean isHeld = new AtomicBoolean();
        AtomicBoolean isEffect = new AtomicBoolean();
        program.effectsOfSlots = _ -> isEffect.set(true);
        program.spawn(_ ->
                program.call(
                        false,
                        node ->
                                node.transactions()
                                        .transact(
                                                acrossGroups,
                                                _ -> {
                                                    isHeld.set(true);
                                                    node.process().sleep(200_000_000);
                                                    return true;
                                                })));
        cluster.await("the lock", ClusterRest.LIMIT, () -> isHeld.get() ? "" : "it is free");
        program.run(_ ->
                program.callLeader(
                        first,
                        node ->
                                node.transactions()
                                        .transact(
                                                List.of(first, held),
                                                tx -> tx.ask(type, held, new QuickWrite()))));
        if (!isEffect.get()) {
            throw cluster.unsafe("a transaction has taken locks because it has met one");
        }
    }

    private long call(SimEntities.Running node, Probe probe) {
        EntityRef ref = node.entities().ref(type, TAG);
        return switch (probe) {
            case WRITE -> ref.ask(new QuickWrite());
            case READ -> ref.ask(new QuickRead());
            case MESSAGE -> {
                long sent = ++messages;
                ref.ask(new Send());
                yield node.entities().ref(type, TAG + "target").ask(new Await(sent));
            }
        };
    }

    private boolean burst(SimEntities.Running node, Kind kind) {
        sender = node.process().id;
        long wakeMicros = cluster.simulation().trueTimeMicros() + 1_000_000;
        List<CompletableFuture<Long>> calls = new ArrayList<>();
        for (int i = 0; i < BURST; i++) {
            EntityRef ref = node.entities().ref(type, TAG + (kind == Kind.TIMERS ? i : 0));
            calls.add(
                    ref.askAsync(
                            switch (kind) {
                                case WRITES -> new SlowWrite();
                                case READS -> new SlowRead();
                                case TIMERS -> new Wake(wakeMicros);
                            }));
        }
        List<Long> replies = calls.stream().map(call -> node.process().join(call)).toList();
        if (kind == Kind.WRITES && !replies.equals(replies.stream().sorted().toList())) {
            throw cluster.unsafe(
                    "the writes of one caller to one key have run in the order " + replies);
        }
        return true;
    }
}

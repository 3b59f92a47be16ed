package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.types.Bytes;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One node sends a burst of slow writes, reads or timers to a group, and another one keeps calling
/// it.
///
/// Rule G1: otherwise each of its calls would wait for the whole burst, and the leader would be
/// taken for stalled.
public final class LaneBursts {
    private static final int BURST = 60;

    /// Enough for six deliveries.
    private static final int MESSAGES = 1_500;

    private static final long HANDLER_NANOS = 15_000_000;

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

    record SendMany() implements Write<Long> {}

    record Counted() implements Write<Long> {}

    record DetachedWrite() implements Write<Long> {}

    record QuickWrite() implements Write<Long> {}

    record QuickRead() implements Read<Long> {}

    record Send() implements Write<Long> {}

    record Await(long count) implements Read<Long> {}

    private enum Probe {
        WRITE(BURST / 4),
        READ(BURST / 4),
        MESSAGE(BURST / 2);

        /// Each time that it passes the lane, it may queue behind a handler.
        final int handlersMax;

        Probe(int handlersMax) {
            this.handlersMax = handlersMax;
        }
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
                    .onWrite(
                            SendMany.class,
                            (one, _) -> {
                                for (int i = 0; i < MESSAGES; i++) {
                                    one.send("burst", TAG + i % 8, new Counted());
                                }
                                return 0L;
                            })
                    .onWrite(Counted.class, (_, _) -> ++this.deliveries)
                    .onWrite(DetachedWrite.class, (one, _) -> detached(one.set(one.get() + 1)))
                    .onRead(QuickRead.class, (one, _) -> one.get());
    private final SimEntities program;
    private final SimCluster cluster;
    private int slowRuns;
    private long messages;
    private long deliveries;
    private @Nullable NodeId sender;

    public LaneBursts(SimCluster cluster) {
        this.cluster = cluster;
        Entities entities = Entities.of(type);
        program = new SimEntities(cluster, entities, entities);
    }

    private long slowly(long result) {
        slowRuns++;
        program.handlerTime.occupyLane(TAG, HANDLER_NANOS);
        return result;
    }

    private long detached(long result) {
        program.handlerTime.detach();
        return result;
    }

    public Map<String, Integer> play() {
        try {
            program.handlerTime.stepNanos = 20_000;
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
            if (slowRuns > Probe.WRITE.handlersMax) {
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
                    if (slowRuns - before > probe.handlersMax) {
                        throw cluster.unsafe(
                                "%s has waited for %d handlers of a burst of %s"
                                        .formatted(probe, slowRuns - before, kind));
                    }
                }
            });
            program.settle();
            waitBehindALock();
            waitBehindSlowCalls();
            if (kind == Kind.WRITES) {
                sendBehindABacklog();
            } else if (kind == Kind.READS) {
                new ComputingBurst(program, type, new QuickWrite()).play();
            }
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

    /// Rule G1: senders take turns. Rule G7: a delivery within a group is an effect.
    private void sendBehindABacklog() {
        AtomicBoolean isEffect = new AtomicBoolean();
        program.effectsOfSlots = _ -> isEffect.set(true);
        String neighbour = CrossSlotMix.tag(KeySlot.of(Bytes.utf8(TAG).toByteArray()) ^ 1);
        program.run(_ ->
                program.callLeader(
                        TAG,
                        node -> {
                            var _ = node.entities().ref(type, neighbour).ask(new SendMany());
                            var _ = call(node, Probe.MESSAGE);
                            if (deliveries > MESSAGES * 2 / 3) {
                                throw cluster.unsafe(
                                        "a message has waited for "
                                                + deliveries
                                                + " of another sender");
                            }
                            return true;
                        }));
        program.awaitOutboxes();
        if (!isEffect.get()) {
            throw cluster.unsafe("all deliveries within a group have taken locks");
        }
    }

    /// Rule G1: the third of these calls begins with too little time, and must not fail for good.
    private void waitBehindSlowCalls() {
        program.handlerTime.detachedNanos = 3_000_000_000L;
        program.run(_ ->
                program.callLeader(
                        TAG,
                        node -> {
                            EntityRef ref =
                                    node.entities()
                                            .ref(type, TAG)
                                            .withDeadline(Duration.ofSeconds(8));
                            for (var call :
                                    Stream.generate(() ->
                                                    ref.askAsync(new DetachedWrite())
                                                            .handle((_, failure) -> failure))
                                            .limit(4)
                                            .toList()) {
                                Throwable failure = node.process().join(call);
                                if (failure != null
                                        && (failure instanceof EntityException
                                                || failure.getCause() instanceof EntityException)) {
                                    throw cluster.unsafe(
                                            "a call that has waited has failed for good: "
                                                    + failure);
                                }
                            }
                            return true;
                        }));
        program.handlerTime.awaitDetachedCalls();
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

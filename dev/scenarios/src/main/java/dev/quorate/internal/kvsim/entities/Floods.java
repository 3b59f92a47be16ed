package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.indexes.IndexEnvironment;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.indexes.SimIndexFiles;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.tables.Column;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/// Floods a compact cluster with each kind of work in turn. Meanwhile the same process keeps
/// sending a bystander of each kind, and none may take long (rule G1).
public final class Floods {
    /// A flood of slow handlers takes 4.5 s.
    private static final int COUNT = 300;

    private static final long HANDLER_NANOS = 15_000_000;
    private static final long DELAY_NANOS_MAX = 1_200_000_000;
    private static final long BACKGROUND_NANOS = 2_000_000_000;
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// The key of each flood that has only one. All others are in the same group.
    private static final String HOT = "hot";

    private enum Flood {
        WRITES_TO_A_KEY,
        WRITES_TO_A_TYPE,
        READS_OF_A_KEY,
        READS_OF_A_TYPE,
        TRANSACTIONS,
        TIMERS,
        DELAYED_TASKS,
        MESSAGES,
        TASKS,
        CHECKS,
        BACKUPS,
        BACKFILL_AND_INDEX;

        /// Whether other keys of the flooded type must not wait either.
        boolean isOfOneKey() {
            return this == WRITES_TO_A_KEY || this == READS_OF_A_KEY || this == DELAYED_TASKS;
        }
    }

    private enum Bystander {
        WRITE,
        READ,
        TRANSACTION,
        TIMER,
        MESSAGE,
        TASK
    }

    record Count(long value) {}

    record Add(boolean isSlow) implements Write<Long> {}

    record Await(long count, boolean isSlow) implements Read<Long> {}

    record Wake(long atMicros) implements Write<Long> {}

    record Send(String type, String key, boolean isSlow) implements Write<Long> {}

    /// @param atMicros 0 for tasks without a delay
    record Start(int count, long atMicros, boolean isSlow) implements Write<Long> {}

    record SlowTask() {}

    record QuickTask() {}

    private final Entity<Count> flooded = type("flooded", /* hasSlowTimers= */ true);
    private final Entity<Count> other = type("other", /* hasSlowTimers= */ false);
    private final SimCluster cluster;
    private final SimEntities program;
    private Entities installed = Entities.of(flooded, other);
    private Flood flood = Flood.WRITES_TO_A_KEY;
    private int done;
    private int quickTasks;
    private int quickTimers;

    public Floods(SimCluster cluster) {
        this.cluster = cluster;
        program = new SimEntities(cluster, installed, installed);
    }

    private Entity<Count> type(String name, boolean hasSlowTimers) {
        return Entity.of(name, new Count(0))
                .onWrite(
                        Add.class,
                        (it, add) ->
                                run(add.isSlow(), it.set(new Count(it.get().value() + 1)).value()))
                .onRead(
                        Await.class,
                        (it, await) -> {
                            if (it.get().value() < await.count()) {
                                throw new NotYet();
                            }
                            return run(await.isSlow(), it.get().value());
                        })
                .onWrite(
                        Wake.class,
                        (it, wake) -> {
                            it.wakeAt(instant(wake.atMicros()));
                            return it.set(it.get()).value();
                        })
                .onTimer(it -> {
                    boolean isSlow = hasSlowTimers && flood == Flood.TIMERS;
                    quickTimers += isSlow ? 0 : 1;
                    run(isSlow, 0);
                })
                .onWrite(
                        Send.class,
                        (it, send) -> {
                            it.send(send.type(), send.key(), new Add(send.isSlow()));
                            return 0L;
                        })
                .onWrite(
                        Start.class,
                        (it, start) -> {
                            for (int i = 0; i < start.count(); i++) {
                                Record task = start.isSlow() ? new SlowTask() : new QuickTask();
                                var _ =
                                        start.atMicros() == 0
                                                ? it.start(task)
                                                : it.start(task, instant(start.atMicros()));
                            }
                            return 0L;
                        });
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private long run(boolean isSlow, long result) {
        if (isSlow) {
            done++;
            program.handlerTime.occupyLane(HOT, HANDLER_NANOS);
        }
        return result;
    }

    private Tasks tasks(Scheduler process) {
        return Tasks.of()
                .on(
                        SlowTask.class,
                        (_, _) -> {
                            process.sleep(30 * HANDLER_NANOS);
                            done++;
                            return null;
                        })
                .on(
                        QuickTask.class,
                        (_, _) -> {
                            quickTasks++;
                            return null;
                        });
    }

    public Map<String, Integer> play() {
        try {
            SimIndexFiles files = new SimIndexFiles(program, IndexEnvironment.Pace.REAL);
            program.starting =
                    (process, hosted) -> {
                        if (hosted.tables() instanceof HostedTables tables) {
                            tables.runIn(files.of(process));
                        }
                    };
            program.programOf = _ -> installed;
            program.tasks = this::tasks;
            program.handlerTime.stepNanos = 20_000;
            cluster.preferCompact();
            program.startWithoutFaults(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments());
            cluster.simulation().run(Duration.ofSeconds(2)); // until all links are up
            for (Flood next : Flood.values()) {
                play(next);
                program.count("floods");
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void play(Flood next) {
        flood = next;
        if (next == Flood.BACKFILL_AND_INDEX) {
            rollOut();
        }
        done = 0;
        program.run(_ ->
                program.callLeader(
                        HOT,
                        node -> {
                            List<CompletableFuture<?>> calls = begin(node);
                            while (done < COUNT) {
                                for (Bystander bystander : Bystander.values()) {
                                    requireQuick(node, bystander);
                                }
                            }
                            calls.forEach(node.process()::join);
                            return true;
                        }));
        program.awaitOutboxes();
    }

    /// The last node starts the backfill, and builds its index meanwhile.
    private void rollOut() {
        Entity<Count> filled = flooded.backfill("again", it -> it.set(new Count(run(true, 0))));
        installed =
                Entities.of(filled, other)
                        .with(EntityTable.of(filled, Column.integer("value")).indexed("value"));
        program.nodes().forEach(node -> program.restart(node, () -> {}));
    }

    private List<CompletableFuture<?>> begin(SimEntities.Running node) {
        long soonMicros = cluster.simulation().trueTimeMicros() + 500_000;
        return switch (flood) {
            case WRITES_TO_A_KEY -> each(_ -> ref(node, HOT).askAsync(new Add(true)));
            case WRITES_TO_A_TYPE -> each(key -> ref(node, key).askAsync(new Add(true)));
            case READS_OF_A_KEY -> each(_ -> ref(node, HOT).askAsync(new Await(0, true)));
            case READS_OF_A_TYPE -> each(key -> ref(node, key).askAsync(new Await(0, true)));
            case TRANSACTIONS ->
                    each(_ ->
                            node.transactions()
                                    .withDeadline(LIMIT)
                                    .transactAsync(
                                            List.of(HOT),
                                            tx -> tx.ask(flooded, HOT, new Add(true))));
            case TIMERS -> each(key -> ref(node, key).askAsync(new Wake(soonMicros)));
            case DELAYED_TASKS ->
                    List.of(ref(node, HOT).askAsync(new Start(COUNT, soonMicros, true)));
            case MESSAGES ->
                    each(key -> ref(node, key).askAsync(new Send("flooded", key + "+", true)));
            case TASKS -> each(key -> ref(node, key).askAsync(new Start(1, 0, true)));
            case CHECKS -> repeat(node, () -> check(node));
            case BACKUPS -> repeat(node, () -> backUp(node));
            case BACKFILL_AND_INDEX -> List.of();
        };
    }

    private static List<CompletableFuture<?>> each(Function<String, CompletableFuture<?>> call) {
        return IntStream.range(0, COUNT).mapToObj(number -> "key " + number).map(call).toList();
    }

    private EntityRef ref(SimEntities.Running node, String key) {
        return node.entities().ref(flooded, key).withDeadline(LIMIT);
    }

    private List<CompletableFuture<?>> repeat(SimEntities.Running node, Runnable work) {
        long endNanos = node.process().nanos() + BACKGROUND_NANOS;
        node.process()
                .spawn(() -> {
                    while (node.process().nanos() - endNanos < 0) {
                        work.run();
                    }
                    done = COUNT;
                });
        return List.of();
    }

    private void check(SimEntities.Running node) {
        program.leadersOf(HOT)
                .values()
                .forEach(group -> cluster.propose(node.process().id, CheckTable.requesting(group)));
        node.process().sleep(10 * HANDLER_NANOS);
    }

    private static void backUp(SimEntities.Running node) {
        try (ClusterExport.Cut cut = SimArchive.export(node.process()).cut()) {
            cut.pieces(KeySlot.vshardOf(Bytes.utf8(HOT).toByteArray()), 2_000)
                    .forEachRemaining(_ -> {});
        }
    }

    private void requireQuick(SimEntities.Running node, Bystander bystander) {
        long beganNanos = node.process().nanos();
        Entity<Count> type = flood.isOfOneKey() ? flooded : other;
        EntityRef ref = node.entities().ref(type, "bystander").withDeadline(LIMIT);
        switch (bystander) {
            case WRITE -> ref.ask(new Add(false));
            case READ -> ref.ask(new Await(0, false));
            case TRANSACTION ->
                    node.transactions()
                            .withDeadline(LIMIT)
                            .transact(
                                    List.of("bystander"),
                                    tx -> tx.ask(type, "bystander", new Add(false)));
            case TIMER ->
                    awaitRise(
                            node,
                            () -> quickTimers,
                            () ->
                                    ref.ask(
                                            new Wake(
                                                    cluster.simulation().trueTimeMicros()
                                                            + 20_000)));
            case MESSAGE -> {
                EntityRef target = node.entities().ref(type, "target").withDeadline(LIMIT);
                long count = target.ask(new Await(0, false));
                ref.ask(new Send(type.name(), "target", false));
                target.ask(new Await(count + 1, false));
            }
            case TASK -> awaitRise(node, () -> quickTasks, () -> ref.ask(new Start(1, 0, false)));
        }
        long nanos = node.process().nanos() - beganNanos;
        if (nanos > DELAY_NANOS_MAX) {
            throw cluster.unsafe(
                    "a %s has taken %d ms beside a flood of %s"
                            .formatted(bystander, nanos / 1_000_000, flood));
        }
    }

    private static void awaitRise(SimEntities.Running node, LongSupplier count, Runnable cause) {
        long before = count.getAsLong();
        cause.run();
        while (count.getAsLong() == before) {
            node.process().sleep(HANDLER_NANOS);
        }
    }
}

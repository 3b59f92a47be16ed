package dev.quorate.internal.kvsim.entities;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityHandle;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.kvsim.archive.SimBank;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Ending;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Instruction;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Op;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Run;
import dev.quorate.internal.kvsim.entities.ScriptedEntity.Seen;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation.Client;
import dev.quorate.message.Refusal;
import dev.quorate.node.Watch;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/// Sends random scripts to a few entities, alone and in transactions, and checks their histories.
public final class EntityClients {
    /// No timer is further away.
    static final Duration TIMER_MAX = Duration.ofMillis(300);

    private static final List<String> KEYS = SimBank.ACCOUNTS.subList(0, 5);
    private static final List<Op> OPS =
            List.of(
                    Op.PUT, Op.FILL, Op.FILL, Op.REMOVE, Op.REMOVE, Op.GET, Op.UP, Op.DOWN,
                    Op.CLEAR, Op.WAKE, Op.WAKE, Op.WAKE, Op.CANCEL, Op.TAG, Op.DELETE);
    private static final ScriptedEntity.Look LOOK = new ScriptedEntity.Look();

    public final Entity<ScriptedEntity.Value> type;
    private final SimCluster cluster;
    private final Prng random;
    private final Map<String, EntityHistory> histories = new TreeMap<>();
    private final List<Object> watched = new ArrayList<>();
    private BooleanSupplier isWatching = () -> false;

    /// The sum of all balances; 0 unless a recovery has lost a part of a transfer.
    private long total;

    /// Whether a recovery runs the handlers on scratch copies.
    boolean isReplaying;

    // runs on leaders, of which some count: by key, and by reply or time
    private final Map<Map.Entry<String, Seen>, Run> evaluatedWrites = new HashMap<>();
    private final Map<Map.Entry<String, Long>, Long> evaluatedTimers = new HashMap<>();

    public EntityClients(SimCluster cluster) {
        this.cluster = cluster;
        random = cluster.random();
        KEYS.forEach(key -> histories.put(key, new EntityHistory(cluster, key)));
        // bodies have threads of their own, and may be discarded
        Thread replicas = Thread.currentThread();
        type =
                ScriptedEntity.type(this::execute)
                        .onTimer(entity -> {
                            long micros = LogTime.micros(entity.time());
                            if (replicas.equals(Thread.currentThread())) {
                                evaluatedTimers.put(
                                        Map.entry(entity.key(), micros), entity.get().due());
                            }
                            ScriptedEntity.fire(entity);
                        });
    }

    /// See [SimEntities.EffectObserver].
    public void applied(Revision revision, long stampMicros, Bytes result) {
        long micros = revision.micros();
        for (String key : KEYS) {
            if (KeySlot.of(Bytes.utf8(key).toByteArray()) == revision.slot()) {
                history(key).committed(micros, stampMicros);
                Long due = evaluatedTimers.get(Map.entry(key, micros));
                if (result.isEmpty() && due != null && !isReplaying) {
                    history(key).fired(due, micros);
                }
                if (isReplaying
                        && !result.isEmpty()
                        // that of a transaction has another format
                        && result.at(0) >= EntityResult.FIRST_TAG
                        && EntityResult.decode(result) instanceof EntityResult.Value(Bytes reply)) {
                    Seen seen =
                            Objects.requireNonNull(type.type().handlers().get("Run"))
                                    .replies()
                                    .decode(reply);
                    Optional.ofNullable(evaluatedWrites.get(Map.entry(key, seen)))
                            .ifPresent(run -> history(key).replayed(run, seen));
                }
            }
        }
    }

    private Seen execute(EntityHandle<ScriptedEntity.Value> entity, Run run) {
        Seen seen = ScriptedEntity.run(entity, run);
        evaluatedWrites.put(Map.entry(entity.key(), seen), run);
        return seen;
    }

    private EntityHistory history(String key) {
        return Objects.requireNonNull(histories.get(key));
    }

    public void watch(SimEntities program) {
        isWatching =
                program.call(
                        /* needsUpgraded= */ false,
                        node -> {
                            Watch watch =
                                    node.entities()
                                            .ref(type, KEYS.getFirst())
                                            .watch(event ->
                                                    watched.add(
                                                            event
                                                                            instanceof
                                                                            EntityEvent.Written
                                                                                    write
                                                                    ? Objects.requireNonNull(
                                                                            write.reply())
                                                                    : "timer"));
                            CompletableFuture<Void> ended = watch.ended();
                            return () -> node.process().isUp() && !ended.isDone();
                        });
    }

    /// Makes a random call.
    ///
    /// @param usesKeys whether writes may have idempotency keys, whose results outlast the run
    public void next(SimEntities program, Client client, boolean usesKeys) {
        String key = random.pick(KEYS);
        int kind = random.nextInt(40);
        if (kind == 0) {
            requireBalanced("all entities", () -> client.askEach(type, LOOK));
            program.count("scans");
        } else if (kind == 1) {
            requireBalanced(
                    "a snapshot",
                    () -> client.snapshot(all -> each(one -> all.ask(type, one, LOOK))));
            program.count("snapshots");
        } else if (kind < 8) {
            long known = history(key).lastWriteMicros();
            history(key).read(client.ask(type, key, LOOK), known);
        } else if (kind < 18) {
            transfer(program, client, key, random.pick(KEYS));
        } else if (kind < 23 && usesKeys) {
            write(program, key, run -> twice(program, key, run));
        } else {
            write(program, key, run -> client.ask(type, key, run));
        }
    }

    /// A write outside of transactions, which a recovery keeps or loses as a whole.
    public void nextWrite(SimEntities program, Client client) {
        String key = random.pick(KEYS);
        write(program, key, run -> client.ask(type, key, run));
    }

    /// Tells the histories what a recovery promises for their vShards.
    void recovered(RecoveryDecision decision) {
        // a survivor applies its log again, also for a vShard that is rebuilt from an earlier state
        evaluatedTimers.clear();
        histories.forEach((key, history) ->
                history.recovered(
                        decision.vshards()
                                .get(KeySlot.vshardOf(Bytes.utf8(key).toByteArray()).value())
                                .certainMicros()));
    }

    /// Adds the whole state of each entity to its history, as the reply of an empty write.
    public void touchAll(Client client) {
        Run empty = new Run(List.of(), Ending.RETURN);
        Map<String, Seen> all = each(key -> client.ask(type, key, empty));
        all.forEach((key, seen) -> history(key).written(empty, seen, /* isAlone= */ true));
        total = all.values().stream().mapToLong(Seen::balance).sum();
    }

    private static Map<String, Seen> each(Function<String, Seen> read) {
        Map<String, Seen> all = new TreeMap<>();
        KEYS.forEach(key -> all.put(key, read.apply(key)));
        return all;
    }

    private void requireBalanced(String what, Supplier<Map<String, Seen>> read) {
        List<Long> known = KEYS.stream().map(key -> history(key).lastWriteMicros()).toList();
        Map<String, Seen> all = read.get();
        requireTotal(what, all);
        all.forEach((key, seen) -> history(key).read(seen, known.get(KEYS.indexOf(key))));
    }

    private void requireTotal(String what, Map<String, Seen> all) {
        if (all.values().stream().mapToLong(Seen::balance).sum() != total) {
            throw cluster.unsafe(what + " has a part of a transfer: " + all);
        }
    }

    private Seen twice(SimEntities program, String key, Run run) {
        String id = Long.toHexString(random.nextLong());
        Supplier<Seen> send =
                () ->
                        program.call(
                                /* needsUpgraded= */ false,
                                node -> node.entities().ref(type, key).once(id).ask(run));
        Seen first = program.repeatingFailure(send);
        if (!first.equals(send.get())) {
            throw cluster.unsafe("an idempotency key has two results");
        }
        program.count("repeated writes");
        return first;
    }

    private Run script(long amount, double failureChance) {
        List<Instruction> steps = new ArrayList<>();
        for (int left = random.nextInt(5); left >= 0; left--) {
            steps.add(
                    new Instruction(
                            random.chance(failureChance / 8) ? Op.MISUSE : random.pick(OPS),
                            random.nextInt(2),
                            random.nextInt(12) - 4L,
                            1
                                    + random.nextLong(
                                            TIMER_MAX.toNanos()
                                                    / random.pick(List.of(1_000, 20_000)))));
        }
        if (amount != 0) {
            steps.add(new Instruction(Op.ADD, 0, 0, amount));
        }
        return new Run(
                steps,
                random.chance(failureChance)
                        ? random.pick(List.of(Ending.REFUSE, Ending.THROW))
                        : Ending.RETURN);
    }

    private void write(SimEntities program, String key, Function<Run, Seen> send) {
        Run run = script(0, 0.2);
        try {
            history(key).written(run, send.apply(run), /* isAlone= */ true);
            program.count("writes");
        } catch (Refusal refusal) {
            history(key).refused(run, refusal.reason(Seen.class).orElseThrow());
            program.count("refusals");
        } catch (EntityException failure) {
            requireScripted(run, failure);
            program.count("failures");
        }
    }

    private static void requireScripted(Run run, RuntimeException failure) {
        if (run.ending() == Ending.RETURN
                && run.steps().stream().noneMatch(step -> step.op() == Op.MISUSE)) {
            throw failure;
        }
    }

    /// The body continues after a failed write, and its last one may undo all of them.
    private void transfer(SimEntities program, Client client, String from, String to) {
        long amount = random.nextInt(2);
        Run debit = script(-amount, 0);
        Run failing = new Run(script(7, 1).steps(), Ending.THROW);
        Run credit = script(amount, 0.15);
        try {
            List<Seen> seen =
                    client.transact(
                            random.nextBoolean() ? List.of(from) : List.of(from, to),
                            tx -> {
                                Seen first = tx.ask(type, from, debit);
                                try {
                                    tx.ask(type, from, failing);
                                } catch (EntityException _) {
                                    // it has changed nothing
                                }
                                return List.of(first, tx.ask(type, to, credit));
                            });
            history(from).written(debit, seen.getFirst(), /* isAlone= */ false);
            history(to).written(credit, seen.getLast(), /* isAlone= */ false);
            program.count("transactions");
        } catch (Refusal | EntityException failure) {
            requireScripted(credit, failure);
        }
    }

    /// Checks the end of a run, after all timers.
    public void check(SimEntities program) {
        if (histories.values().stream().mapToInt(EntityHistory::resolveRecovery).sum() > 0) {
            program.count("recoveries with lost writes");
        }
        program.run(client ->
                histories.forEach((key, history) -> history.check(client.ask(type, key, LOOK))));
        List<Object> expected = history(KEYS.getFirst()).events();
        cluster.await(
                "the watch",
                ClusterRest.LIMIT,
                () ->
                        isWatching.getAsBoolean() && watched.size() < expected.size()
                                ? "it lacks events"
                                : "");
        if (watched.size() > expected.size()
                || !watched.equals(expected.subList(0, watched.size()))) {
            throw cluster.unsafe("a watch got " + watched + " instead of " + expected);
        }
        watched.forEach(event ->
                program.count(event instanceof Seen ? "watched writes" : "watched timers"));
    }

    public void deleteAll(Client client) {
        for (String key : KEYS) {
            client.ask(
                    type,
                    key,
                    new Run(
                            List.of(
                                    new Instruction(
                                            Op.ADD, 0, 0, -client.ask(type, key, LOOK).balance()),
                                    new Instruction(Op.DELETE, 0, 0, 0)),
                            Ending.RETURN));
        }
    }

    public void checkRestored(Client client, long micros) {
        Map<String, Seen> all = each(key -> client.ask(type, key, LOOK));
        all.forEach((key, seen) -> history(key).checkRestored(seen, micros));
        requireTotal("a restore", all);
    }
}

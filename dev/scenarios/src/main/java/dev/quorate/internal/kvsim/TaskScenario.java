package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.entities.Agendas;
import dev.quorate.internal.kvsim.entities.PoisonedTasks;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Delays, queues, cancellations and retries of tasks, and tasks that end their process.
///
/// Rule M14: otherwise a webhook could overtake an earlier one. Rule M15: otherwise a cancelled
/// charge could be made. Rule M17: otherwise a task would be retried indefinitely. Rule M18:
/// otherwise one task would end all nodes, again and again. Rule M19: otherwise an operator could
/// not stop a class, or a retry of many would repeat a crash.
public enum TaskScenario implements CountingScenario {
    /// [Agendas] under faults and moves.
    TASKS,
    /// At the end all entities are deleted, and the archive is restored to a point in time.
    TASKS_RESTORE,
    /// See [PoisonedTasks].
    TASKS_POISON;

    private static final List<String> KEYS = CrossSlotMix.TAGS;
    private static final List<Agendas.Kind> KINDS = List.of(Agendas.Kind.values());
    private static final List<Agendas.Fate> FATES = List.of(Agendas.Fate.values());

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static SimConfig configOf(SimEntities program) {
        return StoreScenario.STORE_CALM
                .config(program.random)
                .withRoomForServices()
                .withLargeSegments();
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        if (this == TASKS_POISON) {
            PoisonedTasks run = new PoisonedTasks(cluster);
            try {
                run.play(configOf(run.program));
                return run.program.counts;
            } finally {
                run.program.close();
            }
        }
        Agendas agendas = new Agendas();
        Entities entities = Entities.of(agendas.type);
        SimEntities program = new SimEntities(cluster, entities, entities);
        agendas.runIn(program);
        program.tasks = agendas::tasks;
        try {
            program.start(configOf(program), 1);
            agendas.misbehaves = true;
            if (this == TASKS_RESTORE) {
                restore(program, agendas);
            } else {
                program.load(client -> next(client, agendas));
                cluster.storm(1.5);
                check(program, agendas);
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private static void next(EntitySimulation.Client client, Agendas agendas) {
        RandomGenerator random = client.random();
        Supplier<String> anyKey = () -> KEYS.get(random.nextInt(Math.min(3, KEYS.size())));
        String key = anyKey.get();
        String other = anyKey.get();
        List<Write<Boolean>> steps = new ArrayList<>();
        Agendas.Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            steps.add(
                    random.nextInt(3) == 0
                            ? new Agendas.Cancel(random.nextInt(4))
                            : new Agendas.Plan(
                                    kind,
                                    FATES.get(random.nextInt(FATES.size())),
                                    other,
                                    random.nextInt(600)));
        }
        try {
            if (random.nextInt(3) == 0) {
                var _ =
                        client.transact(
                                List.of(key, other),
                                all -> {
                                    steps.forEach(step -> all.ask(agendas.type, key, step));
                                    return all.ask(agendas.type, other, new Agendas.Cancel(1));
                                });
            } else {
                steps.forEach(step -> client.ask(agendas.type, key, step));
            }
        } catch (Refusal _) {
            // the item stays
        }
    }

    private static void check(SimEntities program, Agendas agendas) {
        agendas.misbehaves = false;
        program.settle();
        program.awaitOutboxes();
        program.run(client -> {
            String fault = agendas.faultIn(client.askEach(agendas.type, new Agendas.Audit()));
            if (!fault.isEmpty()) {
                throw program.cluster.unsafe(fault);
            }
        });
    }

    private static void restore(SimEntities program, Agendas agendas) {
        EntityScenario.Moments archive = new EntityScenario.Moments(program);
        archive.record(client -> next(client, agendas));
        check(program, agendas);
        program.run(
                client -> KEYS.forEach(key -> client.ask(agendas.type, key, new Agendas.Delete())));
        EntityScenario.awaitEmpty(program);
        // attempts whose time is over end meanwhile
        program.cluster.simulation().run(Duration.ofSeconds(2));
        agendas.forget();
        SimArchive.restore(program, archive.any(program.random));
        program.settle();
        program.run(_ ->
                program.call(
                        false,
                        node -> {
                            node.entities().outbox().orElseThrow().resume();
                            return true;
                        }));
        check(program, agendas);
        program.count("restores");
    }
}

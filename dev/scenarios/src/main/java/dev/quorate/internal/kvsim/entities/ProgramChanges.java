package dev.quorate.internal.kvsim.entities;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.kvsim.EntityScenario;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.node.call.BackfillProgress;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Write;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/// Takes the [UserPrograms] through canaries, rollbacks, a backfill and perhaps a restore, under
/// faults and moves (rules V1 to V7).
///
/// No field, message or task of a later release may be lost by an earlier one, the last release
/// must find every name split, and each start must be refused or accepted as the manual says.
public final class ProgramChanges {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final ProgramRecord.Step BACKFILL =
            ProgramRecord.Step.backfill(UserPrograms.TYPE, "split-name");

    /// The last ones are only written at the beginning.
    private static final List<String> KEYS =
            IntStream.range(0, 16)
                    .mapToObj(i -> CrossSlotMix.TAGS.get(i % CrossSlotMix.TAGS.size()) + i)
                    .toList();

    private static final int BUSY_KEYS = 8;

    private record Release(Entities entities, Tasks tasks) {}

    private final SimCluster cluster;
    private final SimEntities program;
    private final Map<NodeId, Release> installed = new TreeMap<>();
    private final Map<String, UserPrograms.Totals> expected = new TreeMap<>();
    private final Release first =
            new Release(Entities.of(UserPrograms.First.USER), UserPrograms.First.TASKS);
    private final Release split =
            new Release(Entities.of(UserPrograms.split(this::fails)), UserPrograms.TASKS);
    private final Release parts = new Release(Entities.of(UserPrograms.PARTS), UserPrograms.TASKS);
    private String failingKey = "";
    private boolean isReordering;
    private boolean sends = true;

    public ProgramChanges(SimCluster cluster) {
        this.cluster = cluster;
        program = new SimEntities(cluster, first.entities(), first.entities());
        program.keepSamples();
        program.programOf = node -> installed.getOrDefault(node, first).entities();
        program.tasks =
                process -> installed.getOrDefault(((StoreProcess) process).id, first).tasks();
    }

    private boolean fails(String key) {
        return key.equals(failingKey);
    }

    public Map<String, Integer> play() {
        try {
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            program.run(client ->
                    KEYS.forEach(key -> write(client, key, new UserPrograms.Visit(false))));
            if (program.random.chance(0.25)) {
                restoreBeforeBackfill();
            } else {
                rollOutAndBack();
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void rollOutAndBack() {
        program.load(this::next);
        requireRefused(
                new Release(first.entities(), UserPrograms.RENAMED), "task Remind is missing");
        List<NodeId> canaries = shuffled().subList(0, 1 + program.random.nextInt(2));
        canaries.forEach(node -> install(node, split));
        requireRefused(parts, "requires the backfill");
        canaries.forEach(node -> install(node, first));
        program.count("rollbacks of canaries");

        failingKey = program.random.chance(0.3) ? KEYS.getLast() : "";
        shuffled().forEach(node -> install(node, split));
        if (!failingKey.isEmpty()) {
            await(
                    "the failure",
                    () ->
                            progress()
                                    .filter(one -> one.percent() == 100 && one.failed() == 1)
                                    .isPresent());
            requireRefused(parts, "requires the backfill");
            failingKey = "";
            program.count("failed backfills");
        }
        if (program.random.nextBoolean()) {
            if (program.random.nextBoolean()) {
                awaitBackfill();
                program.count("rollbacks after a backfill");
            }
            shuffled().forEach(node -> install(node, first));
            cluster.storm(0.2);
            requireRefused(parts, "requires the backfill");
            shuffled().forEach(node -> install(node, split));
        }
        awaitBackfill();
        finish();
        program.run(client -> KEYS.forEach(key -> check(key, show(client, key))));
    }

    /// The backfill ends on an empty cluster, which then gets data of the first release.
    private void restoreBeforeBackfill() {
        sends = false;
        EntityScenario.Moments archive = new EntityScenario.Moments(program);
        archive.record(this::next);
        program.run(client ->
                KEYS.forEach(key ->
                        client.ask(UserPrograms.First.USER, key, new UserPrograms.Delete())));
        EntityScenario.awaitEmpty(program);
        shuffled().forEach(node -> install(node, split));
        awaitBackfill();
        SimArchive.restore(program, archive.any(program.random));
        program.count("restores");
        awaitBackfill();
        finish();
        program.run(client -> KEYS.forEach(key -> requireNoFault(key, show(client, key))));
    }

    private void finish() {
        NodeId canary = shuffled().getFirst();
        install(canary, parts);
        requireRefused(first, "requires the backfill split-name of entity user has run");
        install(canary, split);
        shuffled().forEach(node -> install(node, parts));
        program.settle();
        program.awaitOutboxes();
        await(
                "the end of the retired field",
                () -> {
                    if (program.inFlight() == 0 && program.hasReadyNode()) {
                        program.spawn(client ->
                                write(client, KEYS.getFirst(), new UserPrograms.Visit(false)));
                    }
                    return !record().dropped().isEmpty();
                });
        program.awaitClients();
        requireRefused(split, "value.name was retired");
    }

    private List<NodeId> shuffled() {
        List<NodeId> all = new ArrayList<>(program.nodes());
        Collections.shuffle(all, program.random);
        return all;
    }

    private void install(NodeId node, Release release) {
        program.restart(node, () -> installed.put(node, release));
    }

    private void requireRefused(Release release, String cause) {
        if (program.random.chance(0.5)) {
            return; // each attempt takes two restarts
        }
        NodeId node = shuffled().getFirst();
        Release before = installed.getOrDefault(node, first);
        String refusal =
                program.attemptStart(
                        node,
                        () -> installed.put(node, release),
                        () -> installed.put(node, before));
        if (!refusal.contains(cause)) {
            throw cluster.unsafe(
                    "a start should be refused with \"%s\", and gives \"%s\""
                            .formatted(cause, refusal));
        }
        program.count("refused starts");
    }

    private ProgramRecord record() {
        return ProgramRecord.in(Objects.requireNonNull(cluster.view()));
    }

    private Optional<BackfillProgress> progress() {
        return Optional.ofNullable(record().backfills().get(BACKFILL));
    }

    private void awaitBackfill() {
        await(
                "the backfill",
                () ->
                        progress()
                                .filter(one -> one.state() == BackfillProgress.State.ENDED)
                                .isPresent());
    }

    private void await(String what, BooleanSupplier isDone) {
        cluster.await(what, LIMIT, () -> isDone.getAsBoolean() ? "" : "the record is " + record());
    }

    private void next(EntitySimulation.Client client) {
        if (program.random.chance(0.8)) {
            return; // the run is long
        }
        String key = KEYS.get(program.random.nextInt(BUSY_KEYS));
        if (isReordering || !program.random.chance(0.05)) {
            write(client, key, new UserPrograms.Visit(sends && program.random.chance(0.1)));
        } else {
            isReordering = true; // it may wait until a later release leads
            write(client, key, new UserPrograms.Reorder());
            isReordering = false;
        }
    }

    private void write(
            EntitySimulation.Client client, String key, Write<UserPrograms.Totals> message) {
        UserPrograms.Totals added = client.ask(UserPrograms.First.USER, key, message);
        requireNoFault(key, added);
        expected.merge(key, added, UserPrograms.Totals::plus);
    }

    private static UserPrograms.Totals show(EntitySimulation.Client client, String key) {
        return client.ask(UserPrograms.PARTS, key, new UserPrograms.Show());
    }

    private void requireNoFault(String key, UserPrograms.Totals found) {
        if (!found.fault().isEmpty()) {
            throw cluster.unsafe("at the key " + key + ", " + found.fault());
        }
    }

    private void check(String key, UserPrograms.Totals found) {
        if (!found.equals(expected.get(key))) {
            throw cluster.unsafe(
                    "the key %s has %s, and its replies add up to %s"
                            .formatted(key, found, expected.get(key)));
        }
    }
}

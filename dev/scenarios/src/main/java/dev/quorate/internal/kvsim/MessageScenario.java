package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.entities.EntityWaits;
import dev.quorate.internal.kvsim.entities.Purses;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Refusal;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// [Purses] under faults and moves. Money must be conserved, each message and result must be
/// applied once and in order, and nothing may remain in the outboxes.
///
/// Rule M2: otherwise a task would run for a write that was never committed. Rule M3: otherwise two
/// leaders would both deliver a message. Rule M4: otherwise a release could overtake its
/// reservation. Rule M7: otherwise a repeated task would pay out twice. Rule M8: otherwise another
/// system could not recognize a repetition. Rule M12: otherwise a restore would lose money in
/// transit. Rule M13: otherwise a restore drill would charge real cards. Rule S11: otherwise a
/// source would repeat tasks after its standby has run later ones of their queue.
public enum MessageScenario implements CountingScenario {
    /// Some runs roll out a program with a new message.
    MESSAGES,
    /// At the end all entities are deleted, and the archive is restored to a point in time. Tasks
    /// must then wait until they are resumed.
    MESSAGES_RESTORE;

    private static final List<String> KEYS = CrossSlotMix.TAGS;
    private static final List<Purses.Fate> FATES = List.of(Purses.Fate.values());

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        Purses purses = new Purses(KEYS);
        Entities after = Entities.of(purses.newType, purses.guest);
        boolean rollsOut = this == MESSAGES && cluster.random().chance(0.25);
        SimEntities program =
                new SimEntities(
                        cluster,
                        rollsOut ? Entities.of(purses.oldType, purses.guest) : after,
                        after);
        purses.runIn(program);
        program.tasks = purses::tasks;

        try {
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            purses.misbehaves = true;
            if (this == MESSAGES_RESTORE) {
                restore(program, purses);
            } else {
                program.load(client -> next(client, purses));
                if (rollsOut) {
                    program.rollOut();
                } else {
                    cluster.storm(0.8);
                }
                check(program, purses);
                if (program.random.chance(0.1)) {
                    awaitSleep(program);
                }
            }
            return program.counts;
        } finally {
            program.close();
        }
    }

    private static void next(EntitySimulation.Client client, Purses purses) {
        RandomGenerator random = client.random();
        Supplier<String> anyKey = () -> KEYS.get(random.nextInt(KEYS.size()));
        Supplier<Purses.Pay> anyPayment =
                () ->
                        new Purses.Pay(
                                anyKey.get(),
                                1 + random.nextInt(1_000_000),
                                FATES.get(random.nextInt(FATES.size())));
        String key = anyKey.get();
        Purses.Withdraw withdraw =
                new Purses.Withdraw(1 + random.nextInt(1_000_000), random.nextInt(5) == 0);
        Purses.Pay pay = anyPayment.get();
        try {
            var _ =
                    switch (random.nextInt(10)) {
                        case 0 -> client.ask(purses.guest, key, new Purses.Visit(pay.to()));
                        case 1 -> client.ask(purses.oldType, key, new Purses.PayLater());
                        case 2, 3, 4 -> client.ask(purses.oldType, key, withdraw);
                        case 5, 6 ->
                                client.transact(
                                        List.of(key, pay.to()),
                                        all ->
                                                all.ask(purses.oldType, pay.to(), withdraw)
                                                        && all.ask(purses.oldType, key, pay)
                                                        && all.ask(purses.oldType, key, pay));
                        default -> client.ask(purses.oldType, key, pay);
                    };
        } catch (Refusal _) {
            // the money stays
        }
    }

    private static void check(SimEntities program, Purses purses) {
        purses.misbehaves = false;
        EntityWaits.awaitTimers(program);
        program.awaitOutboxes();
        program.run(client -> {
            SortedMap<String, Purses.Purse> all = client.askEach(purses.oldType, new Purses.Show());
            if (all.values().stream().mapToLong(Purses.Purse::balance).sum() != 0
                    || all.values().stream().anyMatch(one -> !one.faults().isEmpty())) {
                throw program.cluster.unsafe("money is lost, repeated or out of order: " + all);
            }
            if (!client.askEach(purses.guest, new Purses.Exists()).isEmpty()) {
                throw program.cluster.unsafe("a result or refusal has revived a deleted entity");
            }
            dropOrphans(program);
        });
    }

    private static void awaitSleep(SimEntities program) {
        ClusterRest rest = new ClusterRest(program);
        for (GroupInfo group : rest.view().routing().groups()) {
            program.cluster.await(
                    "the sleep of " + group.id(),
                    ClusterRest.LIMIT,
                    () ->
                            group.id().equals(GroupId.METADATA)
                                            || program.nodes().stream()
                                                    .flatMap(node ->
                                                            program
                                                                    .cluster
                                                                    .status(node, group.id())
                                                                    .stream())
                                                    .anyMatch(GroupStatus::asleep)
                                    ? ""
                                    : "it is awake");
        }
        program.count("sleeping clusters");
    }

    private static OutboxHost outboxOf(SimEntities.Running node) {
        return node.entities().outbox().orElseThrow();
    }

    /// Only what guests have sent may be kept aside.
    private static void dropOrphans(SimEntities program) {
        for (OutboxItem item :
                program.call(
                        false,
                        node -> outboxOf(node).items(null, null, /* onlyFailing= */ true, 1_000))) {
            if (!item.error().contains("its sender was deleted")) {
                throw program.cluster.unsafe(item + " is kept aside");
            }
            var _ =
                    program.call(
                            false, node -> outboxOf(node).drop(item.type(), item.key(), item.id()));
            program.count("dropped items");
        }
    }

    /// For a while, only the role of the cluster keeps its tasks from running.
    private static void closeInsteadOfPausing(SimEntities program) {
        Bytes sealed = HandOverState.fencing("standby").encode();
        changeRole(
                program,
                TaskPause.end(),
                new RegistryChange.Put(
                        ClosedState.KEY, sealed, /* owner= */ null, RegistryChange.ABSENT));
        program.cluster.simulation().run(Duration.ofMillis(500));
        changeRole(
                program,
                TaskPause.after("a restore"),
                new RegistryChange.Remove(ClosedState.KEY, RegistryChange.ANY));
        // a node that has not seen this yet refuses to resume
        program.cluster.simulation().run(Duration.ofMillis(500));
    }

    private static void changeRole(SimEntities program, MetadataEntry pause, RegistryChange role) {
        ClusterRest rest = new ClusterRest(program);
        ClosedState before = ClosedState.in(rest.view());
        program.cluster.propose(
                program.nodes().getFirst(), new MetadataEntry.Batch(List.of(pause, role)));
        program.cluster.await(
                "the change of the role",
                ClusterRest.LIMIT,
                () -> Objects.equals(before, ClosedState.in(rest.view())) ? "it is unchanged" : "");
    }

    private static void restore(SimEntities program, Purses purses) {
        EntityScenario.Moments archive = new EntityScenario.Moments(program);
        archive.record(client -> next(client, purses));
        check(program, purses);
        program.run(client ->
                KEYS.forEach(key -> client.ask(purses.oldType, key, new Purses.Delete())));
        EntityScenario.awaitEmpty(program);
        purses.isPaused = true;
        purses.forgetTasks();
        SimArchive.restore(program, archive.any(program.random));
        program.settle();
        program.cluster.simulation().run(Duration.ofMillis(500));
        closeInsteadOfPausing(program);
        program.run(_ -> {
            if (program
                    .call(
                            false,
                            node ->
                                    outboxOf(node)
                                            .items(
                                                    Purses.PURSE,
                                                    null,
                                                    /* onlyFailing= */ false,
                                                    100))
                    .stream()
                    .anyMatch(item -> item.id().startsWith("task."))) {
                program.count("paused tasks");
            }
            purses.isPaused = false;
            var _ =
                    program.call(
                            false,
                            node -> {
                                outboxOf(node).resume();
                                return true;
                            });
        });
        check(program, purses);
        program.count("restores");
    }
}

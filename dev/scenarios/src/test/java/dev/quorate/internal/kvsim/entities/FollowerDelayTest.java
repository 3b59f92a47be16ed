package dev.quorate.internal.kvsim.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.NotYet;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.node.EntityRef;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Nothing on a node that does not lead waits for the next heartbeat (rule R11).
class FollowerDelayTest implements ApplicationScenario {
    private static final RaftConfig.Timing RARE_HEARTBEATS =
            new RaftConfig.Timing(Duration.ofSeconds(1), Duration.ofSeconds(4));
    private static final int ROUNDS = 5;
    private static final long PAUSE_NANOS = 30_000_000;

    record Add() implements Write<Long> {}

    record Await(long count) implements Read<Long> {}

    private static final Entity<Long> COUNT =
            Entity.of("count", 0L)
                    .onWrite(Add.class, (it, _) -> it.set(it.get() + 1))
                    .onRead(
                            Await.class,
                            (it, await) -> {
                                if (it.get() < await.count()) {
                                    throw new NotYet();
                                }
                                return it.get();
                            });

    @Test
    void readsWaitingReadsWatchesAndLocksSeeAChangeAtOnce() {
        assertThat(run(1).events()).isPositive();
    }

    @Override
    public String label() {
        return "follower-delay";
    }

    @Override
    public void play(SimCluster cluster) {
        SimEntities program = new SimEntities(cluster, Entities.of(COUNT), Entities.of(COUNT));
        try {
            program.startWithoutFaults(
                    SimConfig.ordinary(3, 1)
                            .withTiming(RARE_HEARTBEATS)
                            .withRoomForServices()
                            .withLargeSegments());
            program.run(client -> client.ask(COUNT, "k", new Add()));
            cluster.simulation().run(Duration.ofSeconds(20));
            program.run(_ ->
                    program.callAny(
                            node -> !program.leadersOf("k").containsKey(node.process().id),
                            FollowerDelayTest::call));
            requireQuickRegistry(cluster, program);
        } finally {
            program.close();
        }
    }

    private static boolean call(SimEntities.Running node) {
        EntityRef ref = node.entities().ref(COUNT, "k");
        requireQuick(
                node,
                "a read",
                () -> {
                    long count = ref.ask(new Add());
                    assertThat(ref.ask(new Await(0))).isEqualTo(count);
                });
        requireQuick(
                node,
                "a waiting read",
                () -> {
                    CompletableFuture<Long> waiting =
                            ref.askAsync(new Await(ref.ask(new Await(0)) + 1));
                    node.process().sleep(PAUSE_NANOS);
                    long count = ref.ask(new Add());
                    assertThat(node.process().join(waiting)).isEqualTo(count);
                });
        requireQuick(
                node,
                "a watch",
                () -> {
                    CompletableFuture<Boolean> event = new CompletableFuture<>();
                    try (var _ = ref.watch(_ -> event.complete(true))) {
                        node.process().sleep(PAUSE_NANOS);
                        var _ = ref.ask(new Add());
                        var _ = node.process().join(event);
                    }
                });
        return true;
    }

    private static void requireQuick(SimEntities.Running node, String what, Runnable round) {
        long beganNanos = node.process().nanos();
        IntStream.range(0, ROUNDS).forEach(_ -> round.run());
        assertThat(Duration.ofNanos(node.process().nanos() - beganNanos))
                .as(what)
                .isLessThan(RARE_HEARTBEATS.heartbeat());
    }

    /// The locks of nodes are values of the registry, as sequences are.
    private static void requireQuickRegistry(SimCluster cluster, SimEntities program) {
        for (int round = 0; round < ROUNDS; round++) {
            RegistryKey key = new RegistryKey("test", "k" + round, "");
            cluster.propose(
                    program.nodes().getFirst(),
                    new RegistryChange.Put(key, Bytes.EMPTY, /* owner= */ null, 0));
            cluster.simulation().run(Duration.ofMillis(50));
            program.nodes()
                    .forEach(id ->
                            program.run(_ ->
                                    program.callAny(
                                            node -> node.process().id.equals(id),
                                            node ->
                                                    assertThat(
                                                                    node.process()
                                                                            .node
                                                                            .backupCut()
                                                                            .view()
                                                                            .registry()
                                                                            .value(key))
                                                            .isNotNull())));
        }
    }
}

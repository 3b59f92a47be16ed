package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.kvsim.entities.SimEntities;
import dev.quorate.kvsim.store.ProblemChecks;
import dev.quorate.message.Write;
import dev.quorate.node.health.HealthMonitor;
import dev.quorate.node.health.Problem;
import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.SimCluster;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// At cluster version 5, one node gets a handler that sends (rule K8).
@Tag("full")
class EarlySendTest implements ApplicationScenario {
    /// The simulator allows a replica to stop if the cause has this word.
    private static final String TYPE = "poisoned";

    record Add() implements Write<Long> {}

    private static Entity<Long> counter(boolean sends) {
        return Entity.of(TYPE, 0L)
                .onWrite(
                        Add.class,
                        (own, add) -> {
                            if (sends) {
                                own.send(TYPE, "audit", add);
                            }
                            return own.set(own.get() + 1);
                        });
    }

    @Test
    void theNodeStaysUnreadyAndNoWriteIsLost() {
        for (int seed = 1; seed <= 3; seed++) {
            run(seed);
        }
    }

    @Override
    public String label() {
        return "early-send";
    }

    @Override
    public void play(SimCluster cluster) {
        Entity<Long> former = counter(false);
        Entities entities = Entities.of(former);
        SimEntities program = new SimEntities(cluster, entities, entities);
        Map<NodeId, HealthMonitor> monitors = new HashMap<>();
        Map<NodeId, Runnable> starts = new HashMap<>();
        program.build = ClusterVersion.V5;
        program.starting =
                (process, host) ->
                        starts.put(
                                process.id,
                                () -> {
                                    HealthMonitor monitor =
                                            process.node.startHealth(view ->
                                                    ProblemChecks.sample(
                                                            cluster, process.id, view));
                                    monitor.handlers(host::report);
                                    monitors.put(process.id, monitor);
                                });
        try {
            program.start(
                    StoreScenario.STORE_CALM
                            .config(program.random)
                            .withRoomForServices()
                            .withLargeSegments(),
                    1);
            program.run(client -> client.ask(former, "k", new Add()));
            var routing = cluster.view().routing();
            NodeId canary =
                    routing.group(
                                    routing.groupOf(
                                            KeySlot.vshardOf("k".getBytes(StandardCharsets.UTF_8))))
                            .voters()
                            .getFirst()
                            .node();
            cluster.simulation().crash(canary);
            program.atStart = _ -> Entities.of(counter(true));
            cluster.simulation().restart(canary);
            cluster.simulation().run(Duration.ofSeconds(5));
            program.run(client -> assertThat(client.ask(former, "k", new Add())).isEqualTo(2));
            program.nodes().forEach(node -> starts.get(node).run());
            cluster.simulation().run(Duration.ofSeconds(30));

            assertThat(monitors.get(canary).whyNotReady()).contains("before cluster version 6");
            assertThat(problemsOf(program, canary, monitors.get(canary)))
                    .filteredOn(one -> one.kind() == Problem.Kind.HANDLERS_REPLAYED)
                    .singleElement()
                    .asString()
                    .contains("Stop this rollout");

            program.restart(canary, () -> program.atStart = same -> same);
            program.run(client -> assertThat(client.ask(former, "k", new Add())).isEqualTo(3));
            program.settle();
        } finally {
            program.close();
        }
    }

    private static List<Problem> problemsOf(
            SimEntities program, NodeId node, HealthMonitor monitor) {
        List<Problem> found = new ArrayList<>();
        program.process(node).spawn(() -> found.addAll(monitor.problems().problems()));
        program.cluster.simulation().run(Duration.ofSeconds(5));
        return found;
    }
}

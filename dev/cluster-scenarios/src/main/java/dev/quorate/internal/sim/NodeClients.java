package dev.quorate.internal.sim;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Clients that use every group through every running node, and never retry.
final class NodeClients {
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final Duration INTERVAL = Duration.ofMillis(400);

    /// Registers from here on are not used by the other clients.
    static final long FIRST_REGISTER = 600;

    private final Simulation simulation;
    private final SimConfig config;
    private final Prng random;
    private final List<String> failures = new ArrayList<>();
    private final Map<GroupId, Long> leastIndexes = new TreeMap<>();

    NodeClients(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.config = config;
        this.random = random;
    }

    /// From now on, even local reads must show the entries that are committed at present.
    void expectCommitted() {
        groups().forEach(group -> leastIndexes.put(group, simulation.committed(group)));
    }

    /// Sends writes and reads for a while. Each must succeed within a second.
    void requireServed(Duration span) {
        for (long round = span.dividedBy(INTERVAL); round > 0; round--) {
            for (NodeId node : nodes()) {
                if (simulation.node(node).isUp()) {
                    groups().forEach(group -> send(simulation.node(node), group));
                }
            }
            simulation.run(INTERVAL);
        }
        simulation.run(DEADLINE.plusMillis(100));
        require("every client to be served: " + failures, failures.isEmpty());
    }

    /// Fails the run unless the condition holds now.
    void require(String what, boolean holds) {
        simulation.runUntil(what, () -> holds, Duration.ZERO);
    }

    List<NodeId> nodes() {
        List<NodeId> all = new ArrayList<>();
        for (int id = 1; id <= config.nodes(); id++) {
            all.add(new NodeId(id));
        }
        return all;
    }

    /// The groups of data.
    List<GroupId> groups() {
        List<GroupId> all = new ArrayList<>();
        for (int id = 1; id <= config.groups(); id++) {
            all.add(new GroupId(id));
        }
        return all;
    }

    /// The sum of the terms of all groups; it grows with every election and hand-over.
    long terms() {
        return simulation.newestView().routing().groups().stream()
                .mapToLong(group ->
                        nodes().stream()
                                .flatMap(node -> simulation.node(node).status(group.id()).stream())
                                .mapToLong(status -> status.term())
                                .max()
                                .orElse(0))
                .sum();
    }

    private void send(SimNode node, GroupId group) {
        long register = FIRST_REGISTER + group.value() - 1;
        long deadlineNanos = node.now().nanos() + DEADLINE.toNanos();
        boolean isWrite = random.chance(0.3);
        ReadLevel level =
                random.pick(List.of(ReadLevel.LINEARIZABLE, ReadLevel.LEASE, ReadLevel.LOCAL));
        Reach reach = random.pick(List.of(Reach.FORWARD, Reach.NEAREST));
        long leastIndex = leastIndexes.getOrDefault(group, 0L);
        simulation.requests.sendOnce(
                node.id(),
                id ->
                        isWrite
                                ? new NodeInput.Write(
                                        id,
                                        group,
                                        RegisterState.write(register, id),
                                        deadlineNanos,
                                        Reach.FORWARD)
                                : new NodeInput.Read(
                                        id,
                                        group,
                                        RegisterState.number(register),
                                        level,
                                        deadlineNanos,
                                        reach),
                outcome -> {
                    if (!(outcome instanceof Outcome.Applied done)
                            || done.at().index() < leastIndex) {
                        String request = isWrite ? "write" : level + " " + reach;
                        failures.add(
                                "%s of %s through %s: %s"
                                        .formatted(request, group, node.id(), outcome));
                    }
                });
    }

    void awaitPreferredLeaders() {
        simulation.runUntil(
                "the preferred leaders",
                () ->
                        simulation.newestView().routing().groups().stream()
                                .allMatch(this::isLedAsPreferred),
                Duration.ofSeconds(60));
        simulation.run(Duration.ofMillis(500));
    }

    private boolean isLedAsPreferred(GroupInfo group) {
        return simulation.isLed(group.id())
                && group.members()
                        .getFirst()
                        .node()
                        .equals(simulation.leader(group.id()).orElse(null));
    }
}

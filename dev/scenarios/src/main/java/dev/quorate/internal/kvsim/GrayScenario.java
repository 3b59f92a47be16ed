package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.store.BackupOperator;
import dev.quorate.internal.kvsim.store.FinalChecks;
import dev.quorate.internal.kvsim.store.ProblemChecks;
import dev.quorate.internal.kvsim.store.SimStore;
import dev.quorate.internal.node.health.HealthMonitor;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One part of the store's cluster is half broken. Then every client is served or its node is not
/// ready, the problems name the part, and a node that calls itself safe to stop can stop.
public enum GrayScenario implements CountingScenario {
    /// A hung disk or engine, a blocked port for snapshots, or a cut link without relays.
    STORE_GRAY;

    private static final Duration FAULT = Duration.ofSeconds(24);

    /// Longer than the rules wait before they report any of the faults.
    private static final Duration NOTICED = Duration.ofSeconds(12);

    private enum Fault {
        DISK,
        ENGINE,
        SNAPSHOTS,
        LINK
    }

    @Override
    public String label() {
        return "store-gray";
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimStore store = new SimStore(cluster);
        SimConfig drawn = StoreScenario.STORE_CALM.config(store.random);
        SimConfig config =
                new SimConfig(
                        3,
                        drawn.groups(),
                        3,
                        drawn.timing(),
                        RaftConfig.Limits.DEFAULT.withLog(10, 10),
                        drawn.limits(),
                        drawn.shell(),
                        drawn.load());
        cluster.create(store, config, Faults.NONE, 1, ClusterVersion.LATEST);
        return store.play("the store", () -> new GrayRun(store).play());
    }

    private static final class GrayRun {
        final SimStore store;
        final SimCluster cluster;
        final Simulation simulation;
        final ProblemChecks problems;

        GrayRun(SimStore store) {
            this.store = store;
            cluster = store.cluster;
            simulation = cluster.simulation();
            problems = new ProblemChecks(store);
        }

        void play() {
            simulation.heal();
            new ClusterRest(store).await();
            Fault fault = store.random.pick(List.of(Fault.values()));
            NodeId victim = store.random.pick(store.nodes());
            store.startClients();
            if (fault != Fault.LINK && store.random.nextBoolean()) {
                store.repeat(Duration.ofMillis(500), new MoveOperator(store)::act);
            }
            simulation.run(Duration.ofMillis(store.random.nextInt(500)));
            Problem.Kind expected = strike(fault, victim);
            store.nodes().forEach(problems::monitorOf);
            simulation.run(Duration.ofSeconds(1));
            store.stop();
            store.nodes().forEach(node -> write(node, new ArrayList<>()));
            simulation.run(NOTICED);

            requireListed(expected, victim);
            Map<NodeId, String> unready = requireServedOrUnready();
            if (fault == Fault.DISK || fault == Fault.SNAPSHOTS) {
                require(!unready.getOrDefault(victim, "").isEmpty(), victim + " is ready");
            }
            Map<NodeId, String> hung = problems.ask(HealthMonitor::whyHung);
            hung.forEach((node, why) ->
                    require(
                            why.isEmpty() != (fault == Fault.DISK && node.equals(victim)),
                            "the liveness probes are " + hung));
            if (fault != Fault.LINK) {
                stopWhatIsSafe(victim);
            }
            simulation.heal().run(FAULT.minus(NOTICED));
            new FinalChecks(store).run(new BackupOperator(store));
            problems.requireNone();
            store.count(fault.name());
        }

        Problem.Kind strike(Fault fault, NodeId victim) {
            return switch (fault) {
                case DISK -> {
                    simulation.delayForces(victim, FAULT, FAULT);
                    yield Problem.Kind.DISK_HANGS;
                }
                case ENGINE -> {
                    simulation.hangEngine(victim, FAULT);
                    yield Problem.Kind.REPLICA_STOPPED;
                }
                case SNAPSHOTS -> {
                    simulation.crash(victim);
                    for (int round = 0; round < 40; round++) {
                        write(store.nodes().getFirst(), new ArrayList<>());
                        simulation.run(Duration.ofMillis(100));
                    }
                    simulation.blockSnapshots(victim).restart(victim);
                    yield Problem.Kind.REPLICA_BEHIND;
                }
                case LINK -> {
                    NodeId other =
                            store.random.pick(
                                    store.nodes().stream()
                                            .filter(node -> !node.equals(victim))
                                            .toList());
                    simulation.cut(victim, other).cut(other, victim);
                    yield Problem.Kind.LINK_DOWN;
                }
            };
        }

        /// The nodes that reach all others must name the fault.
        void requireListed(Problem.Kind kind, NodeId victim) {
            problems.lists()
                    .forEach((node, list) -> {
                        boolean seesAll = new ClusterRest(store).hasAllLinks(node);
                        require(
                                !seesAll
                                        || list.stream()
                                                .anyMatch(one ->
                                                        one.kind() == kind
                                                                && (one.subject() + one.sentence())
                                                                        .contains(
                                                                                victim.toString())),
                                "%s does not list %s of %s: %s"
                                        .formatted(node, kind, victim, list));
                    });
        }

        /// @return why each node is not ready; empty for one that is
        Map<NodeId, String> requireServedOrUnready() {
            Map<NodeId, String> unready = problems.ask(HealthMonitor::whyNotReady);
            require(unready.containsValue(""), "no node is ready: " + unready);
            List<String> open = new ArrayList<>();
            unready.forEach((node, why) -> {
                if (why.isEmpty()) {
                    write(node, open);
                }
            });
            simulation.run(Duration.ofSeconds(2));
            require(open.isEmpty(), "ready nodes have not served " + open);
            return unready;
        }

        void stopWhatIsSafe(NodeId victim) {
            Map<NodeId, String> needed = problems.ask(monitor -> monitor.safeToStop().cause());
            boolean hasMetadata = store.process(victim).node.metadata().founded();
            require(
                    needed.getOrDefault(victim, "?").isEmpty() == hasMetadata,
                    "whether the broken node may stop is wrong: " + needed);
            List<NodeId> safe =
                    store.nodes().stream()
                            .filter(node -> needed.getOrDefault(node, "?").isEmpty())
                            .toList();
            simulation
                    .crash(safe.isEmpty() ? victim : store.random.pick(safe))
                    .run(Duration.ofSeconds(2));
            requireServedOrUnready();
            Map<NodeId, String> after = problems.ask(monitor -> monitor.safeToStop().cause());
            require(!after.containsValue(""), "a second node may stop: " + after);
        }

        /// Writes to every vShard through a node.
        ///
        /// @param open has a line for each write until it has succeeded
        void write(NodeId node, List<String> open) {
            for (VShardId vshard : StoreDraws.VSHARDS) {
                String name = vshard + " through " + node;
                open.add(name);
                store.newClientOf(node)
                        .send(
                                List.of(
                                        store.commands.call(
                                                RedisCall.Kind.WRITE, vshard, "incrby @n N")),
                                isExecuted -> {
                                    if (isExecuted) {
                                        open.remove(name);
                                    }
                                });
            }
        }

        void require(boolean holds, String otherwise) {
            if (!holds) {
                throw cluster.unsafe(otherwise);
            }
        }
    }
}

package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.node.health.HealthMonitor;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.NodeSample;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the health monitors of the nodes, and compares their lists with what clients experience.
public final class ProblemChecks {
    /// Longer than the rules wait before they list an outage.
    private static final Duration UNNOTICED = Duration.ofSeconds(5);

    /// Enough for three requests that fail at their deadline.
    private static final Duration PROBED = Duration.ofSeconds(17);

    private final SimStore store;
    private final SimCluster cluster;
    private final Map<StoreProcess, HealthMonitor> monitors = new HashMap<>();

    /// Writes to one vShard through one node.
    private final class Probe {
        final NodeId node;
        final VShardId vshard;
        final PipelineClient client;
        int served;
        int failed;

        Probe(NodeId node, VShardId vshard) {
            this.node = node;
            this.vshard = vshard;
            client = store.newClientOf(node);
        }

        void send() {
            if (client.inFlight() == 0) {
                client.send(
                        List.of(store.commands.call(RedisCall.Kind.WRITE, vshard, "incrby @n N")),
                        isExecuted -> {
                            served += isExecuted ? 1 : 0;
                            failed += isExecuted ? 0 : 1;
                        });
            }
        }
    }

    public ProblemChecks(SimStore store) {
        this.store = store;
        cluster = store.cluster;
    }

    /// Causes a long outage. Each vShard that clients cannot use through a node must be in that
    /// node's list.
    public void outage() {
        cluster.simulation().heal();
        cluster.simulation().run(Duration.ofMillis(300));
        store.stop();
        boolean needsNoClients = strike();
        if (needsNoClients) {
            // a withheld step of a move is a second fault, which only failing requests can show
            store.lateSteps.stop();
        }
        store.nodes().forEach(this::monitorOf);
        cluster.simulation().run(UNNOTICED);
        Map<NodeId, List<Problem>> before = lists();
        List<Probe> probes =
                store.nodes().stream()
                        .flatMap(node ->
                                StoreDraws.VSHARDS.stream().map(vshard -> new Probe(node, vshard)))
                        .toList();
        store.repeat(Duration.ofSeconds(2), () -> probes.forEach(Probe::send));
        cluster.simulation().run(PROBED);
        Map<NodeId, List<Problem>> after = lists();
        for (Probe probe : probes) {
            if (probe.served == 0 && after.containsKey(probe.node)) {
                store.count("outages");
                requireListed(probe, after);
                if (needsNoClients) {
                    requireListed(probe, before);
                }
            }
        }
    }

    /// @return whether the outage must be listed before any request has failed
    private boolean strike() {
        Simulation simulation = cluster.simulation();
        NodeId first = store.random.pick(store.nodes());
        NodeId second =
                store.random.pick(
                        store.nodes().stream().filter(node -> !node.equals(first)).toList());
        int kind = store.random.nextInt(4);
        switch (kind) {
            case 0 -> simulation.crash(first).crash(second);
            case 1 ->
                    simulation.partition(
                            store.random.nextBoolean()
                                    ? new NodeId[] {first}
                                    : new NodeId[] {first, second});
            case 2 ->
                    simulation
                            .dropMessages(new GroupId(1), first)
                            .dropMessages(new GroupId(1), second);
            default ->
                    store.nodes()
                            .forEach(node ->
                                    simulation.fillDisk(
                                            node, UNNOTICED.plus(PROBED).plusSeconds(10)));
        }
        return kind < 2;
    }

    private void requireListed(Probe probe, Map<NodeId, List<Problem>> lists) {
        List<Problem> list = lists.getOrDefault(probe.node, List.of());
        if (list.stream().noneMatch(problem -> problem.vshards().contains(probe.vshard.value()))) {
            throw cluster.unsafe(
                    "%d writes to %s through %s have failed, but its problems are %s"
                            .formatted(probe.failed, probe.vshard, probe.node, list));
        }
    }

    /// After all faults have ended, every list becomes empty, except for what a disaster has
    /// destroyed.
    public void requireNone() {
        for (int second = 0; ; second++) {
            Map<NodeId, List<Problem>> lists = lists();
            Set<Problem.Kind> expected = destroyed();
            if (lists.values().stream()
                    .allMatch(list ->
                            list.stream()
                                    .map(Problem::kind)
                                    .collect(Collectors.toSet())
                                    .equals(expected))) {
                return;
            }
            if (second == ClusterRest.LIMIT.toSeconds()) {
                throw cluster.unsafe(
                        "all faults have ended, but the problems are "
                                + lists
                                + " instead of "
                                + expected);
            }
            cluster.simulation().run(Duration.ofSeconds(1));
        }
    }

    private Set<Problem.Kind> destroyed() {
        MetadataView view = Objects.requireNonNull(cluster.view());
        Set<Problem.Kind> kinds = EnumSet.noneOf(Problem.Kind.class);
        if (view.topology().nodes().size() > store.nodes().size()) {
            kinds.add(Problem.Kind.NODE_DOWN);
        }
        // no operator has confirmed a low replication factor
        boolean isFactorLow = cluster.config().replicas() < Math.min(3, store.nodes().size());
        if (isFactorLow
                || store.nodes().size() < cluster.config().replicas()
                || view.routing().groups().stream()
                        .flatMap(group -> group.voters().stream())
                        .anyMatch(voter -> !store.nodes().contains(voter.node()))) {
            kinds.add(Problem.Kind.REPLICAS_MISSING);
        }
        return kinds;
    }

    public Map<NodeId, List<Problem>> lists() {
        return ask(monitor -> monitor.problems().problems());
    }

    /// Asks the monitor of each running node; the question may block.
    public <T> Map<NodeId, T> ask(Function<HealthMonitor, T> question) {
        Map<NodeId, T> answers = new TreeMap<>();
        List<HealthMonitor> started = store.nodes().stream().map(this::monitorOf).toList();
        List<StoreProcess> processes = store.nodes().stream().map(store::process).toList();
        for (int i = 0; i < processes.size(); i++) {
            StoreProcess process = processes.get(i);
            HealthMonitor monitor = started.get(i);
            process.after(
                    0, () -> process.spawn(() -> answers.put(process.id, question.apply(monitor))));
        }
        cluster.await(
                "the answers of the health monitors",
                ClusterRest.LIMIT,
                () ->
                        processes.stream()
                                        .allMatch(one -> !one.isUp() || answers.containsKey(one.id))
                                ? ""
                                : "only " + answers.keySet() + " have one");
        return answers;
    }

    public HealthMonitor monitorOf(NodeId node) {
        return monitors.computeIfAbsent(
                store.process(node),
                process -> process.node.startHealth(metadata -> sample(cluster, node, metadata)));
    }

    public static NodeSample sample(SimCluster cluster, NodeId node, MetadataView metadata) {
        return new NodeSample(
                metadata,
                "ready",
                List.of(),
                metadata.topology().nodes().stream()
                        .map(NodeInfo::id)
                        .filter(other -> !other.equals(node) && !cluster.hasLink(node, other))
                        .toList(),
                Stream.concat(
                                Stream.of(GroupId.METADATA),
                                metadata.routing().groups().stream().map(GroupInfo::id))
                        .distinct()
                        .flatMap(group -> cluster.status(node, group).stream())
                        .map(HealthReport.Replica::of)
                        .toList(),
                List.of(),
                List.of(),
                /* relays= */ List.of(),
                /* conflicts= */ List.of(),
                /* whyYields= */ "",
                /* whyHung= */ "",
                /* loads= */ List.of());
    }
}

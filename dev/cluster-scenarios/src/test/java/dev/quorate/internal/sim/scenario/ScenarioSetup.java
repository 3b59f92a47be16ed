package dev.quorate.internal.sim.scenario;

import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Common setup of the scenarios.
final class ScenarioSetup {
    static final GroupId G1 = new GroupId(1);
    static final Duration SECOND = Duration.ofSeconds(1);

    private ScenarioSetup() {}

    /// A founded cluster with one data group on all nodes, and six clients.
    static Simulation busy(long seed, int nodes) {
        return founded(seed, config(nodes)).startClients();
    }

    static Simulation founded(long seed, SimConfig config) {
        return new Simulation("scenario", seed, config).startAll();
    }

    /// A founded cluster in which comparisons of replicas cause no entries or messages.
    static Simulation quiet(long seed, SimConfig config) {
        return new Simulation("scenario", seed, config)
                .compareReplicasEvery(Duration.ofDays(1))
                .startAll();
    }

    static SimConfig config(int nodes) {
        return SimConfig.ordinary(nodes, 1).withClients(6, Duration.ofMillis(5));
    }

    /// A configuration with very short logs, so that a lagging replica needs a snapshot.
    static SimConfig withShortLogs(int nodes) {
        return keeping(nodes, 10);
    }

    /// A configuration with logs that are never compacted.
    static SimConfig withEndlessLogs(int nodes) {
        return keeping(nodes, 1_000_000);
    }

    private static SimConfig keeping(int nodes, int entries) {
        return config(nodes).withRaftLimits(Limits.DEFAULT.withLog(entries, entries));
    }

    static NodeId leader(Simulation sim) {
        sim.runUntil("a leader", () -> sim.leader(G1).isPresent(), Duration.ofSeconds(20));
        return sim.leader(G1).orElseThrow();
    }

    /// Waits until another node leads.
    static NodeId nextLeader(Simulation sim, NodeId old) {
        sim.runUntil(
                "another leader than " + old,
                () -> sim.leader(G1).isPresent() && !sim.leader(G1).orElseThrow().equals(old),
                Duration.ofSeconds(20));
        return sim.leader(G1).orElseThrow();
    }

    /// Waits until this number of further entries is committed.
    static void progress(Simulation sim, long entries) {
        long goal = sim.committed(G1) + entries;
        sim.runUntil("progress", () -> sim.committed(G1) >= goal, Duration.ofSeconds(20));
    }

    /// Cuts one of three nodes off, until it can catch up only by a snapshot. That takes more than
    /// further entries: a log is compacted only after its state machine was flushed.
    static void leaveBehind(Simulation sim, NodeId behind) {
        sim.partition(behind);
        progress(sim, 60);
        long missed = sim.committed(G1);
        sim.runUntil(
                "compacted logs",
                () ->
                        others(3, behind).stream()
                                .allMatch(node -> sim.compacted(G1, node) >= missed),
                Duration.ofSeconds(20));
    }

    static List<NodeId> others(int nodes, NodeId than) {
        List<NodeId> others = new ArrayList<>();
        for (int id = 1; id <= nodes; id++) {
            if (id != than.value()) {
                others.add(new NodeId(id));
            }
        }
        return others;
    }
}

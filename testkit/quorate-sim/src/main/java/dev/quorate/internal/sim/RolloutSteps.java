package dev.quorate.internal.sim;

import dev.quorate.internal.sim.workload.ServiceNodes;
import dev.quorate.internal.sim.world.Rollout;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The operator of a rehearsed rollout: upgrades some nodes, rolls them back, and upgrades all.
record RolloutSteps(SimCluster cluster, Rollout rollout, ServiceNodes application) {
    /// The part of the run's faults between two restarts.
    private static final double STEP = 0.12;

    void play() {
        List<NodeId> canaries = shuffledNodes();
        // with the last node, the clients' first use of an addition would end the way back
        canaries = canaries.subList(0, 1 + cluster.random().nextInt(canaries.size() - 1));
        runFaults();
        canaries.forEach(node -> restart(node, /* isNewer= */ true));
        runFaults();
        canaries.forEach(node -> restart(node, /* isNewer= */ false));
        List<NodeId> all = shuffledNodes();
        NodeId last = all.removeLast();
        all.forEach(node -> restart(node, /* isNewer= */ true));
        rollout.complete();
        // simulated callers outlive their node, and could not read a reply with an addition
        cluster.await(
                "the operations of the old program to end",
                Duration.ofMinutes(3),
                () -> rollout.oldClients().isEmpty() ? "" : "clients " + rollout.oldClients());
        restart(last, /* isNewer= */ true);
        runFaults();
    }

    private List<NodeId> shuffledNodes() {
        List<NodeId> nodes = new ArrayList<>();
        for (int id = 1; id <= cluster.config().nodes(); id++) {
            nodes.add(cluster.random().nextInt(id), new NodeId(id));
        }
        return nodes;
    }

    private void restart(NodeId node, boolean isNewer) {
        cluster.event((isNewer ? "upgrade " : "roll back ") + node);
        cluster.simulation().crash(node);
        rollout.install(node, isNewer);
        cluster.simulation().restart(node);
        runFaults();
    }

    /// Like an operator, continues only when all nodes are ready.
    private void runFaults() {
        cluster.storm(STEP);
        cluster.simulation().heal();
        cluster.await("all nodes to be ready", Duration.ofMinutes(3), application::unregistered);
    }
}

package dev.quorate.internal.kvsim;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.store.CredentialRun;
import dev.quorate.internal.kvsim.store.SimStore;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Identities;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Routine steps of operators, which must neither open nor stop the store's cluster (ADR 36).
public enum AccessScenario implements CountingScenario {
    /// Password files, rules, restores and resets in any order, with crashes and partitions.
    STORE_CREDENTIALS,

    /// One node was recovered although the others run, and refuses their links.
    STORE_RECOVERED_APART;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimStore store = new SimStore(cluster);
        cluster.create(store, SimConfig.ordinary(3, 1), Faults.NONE, 1, ClusterVersion.LATEST);
        return store.play(
                "the store",
                () -> {
                    cluster.simulation().heal();
                    new ClusterRest(store).await();
                    switch (this) {
                        case STORE_CREDENTIALS -> new CredentialRun(store).play();
                        case STORE_RECOVERED_APART -> recoverApart(store);
                    }
                });
    }

    private static void recoverApart(SimStore store) {
        SimCluster cluster = store.cluster;
        Simulation simulation = cluster.simulation();
        List<NodeId> majority = new ArrayList<>(store.nodes());
        NodeId recovered = majority.remove(store.random.nextInt(majority.size()));
        NodeInput notice =
                new NodeInput.TurnedAway(
                        recovered, "it was declared " + Identities.RECOVERY_REASON);
        simulation.crash(recovered).run(Duration.ofSeconds(3));
        majority.forEach(node -> cluster.post(node, notice));
        simulation.run(Duration.ofSeconds(3));
        for (NodeId node : majority) {
            // the other one is without a majority meanwhile
            simulation.crash(node).run(Duration.ofSeconds(store.random.nextInt(25))).restart(node);
            simulation.run(Duration.ofMillis(store.random.nextInt(200)));
            cluster.post(node, notice);
            simulation.run(Duration.ofSeconds(3));
        }
        simulation.run(Duration.ofSeconds(20));
        if (!store.nodes().equals(majority)) {
            throw cluster.unsafe("of the healthy majority, only " + store.nodes() + " still run");
        }

        NodeId lost = majority.getFirst();
        simulation.crash(majority.getLast()).crash(lost).restart(lost).run(Duration.ofMillis(200));
        cluster.post(lost, notice);
        simulation.run(Duration.ofSeconds(20));
        if (!simulation.isRetired(lost)) {
            throw cluster.unsafe("the lost node " + lost + " has returned alone, and still runs");
        }
        store.count("ignored recoveries");
    }
}

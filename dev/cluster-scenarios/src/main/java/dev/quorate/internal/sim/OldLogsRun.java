package dev.quorate.internal.sim;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.Variant.Shape;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;

/// One run of [Scenario#OLD_LOGS]. Nodes of an old build write logs, and all stop. The new build
/// starts on these logs, on one node only later or never.
record OldLogsRun(Simulation simulation, Shape shape, Prng random) {
    private static final Duration BOUND = Duration.ofMinutes(2);
    private static final int TRIES_MAX = 100;

    Simulation play() {
        boolean isManual = random.nextBoolean();
        writeOldLogs(isManual);
        List<NodeId> nodes =
                LongStream.rangeClosed(1, shape.config().nodes()).mapToObj(NodeId::new).toList();
        NodeId late = random.pick(nodes);
        nodes.forEach(simulation::crash);
        simulation.run(Duration.ofSeconds(1));
        long answered = simulation.answered();
        nodes.stream()
                .filter(node -> !node.equals(late))
                .forEach(node -> simulation.install(node, World.NEW_BUILD));
        simulation.run(Duration.ofSeconds(4));
        if (simulation.answered() > answered) { // O1
            throw simulation.world.unsafe("clients are served below cluster version 7");
        }

        if (random.nextBoolean()) {
            simulation.install(late, World.NEW_BUILD);
        } else {
            replace(late);
        }
        simulation.runUntil(
                "a version that is served",
                () -> ClusterVersion.isServed(simulation.newestView().version()),
                BOUND);
        simulation.storm(shape.faults(), Duration.ofSeconds(2)).heal();
        int wanted = isManual ? ClusterVersion.OLDEST_SERVED : ClusterVersion.LATEST;
        if (simulation.world.clusterVersion != wanted) { // O2
            throw simulation.world.unsafe(
                    "the cluster has version "
                            + simulation.world.clusterVersion
                            + ", not "
                            + wanted);
        }
        setMode("auto");
        simulation.runUntil(
                "the latest version",
                () -> simulation.world.clusterVersion == ClusterVersion.LATEST,
                BOUND);
        return simulation.settle();
    }

    private void writeOldLogs(boolean isManual) {
        simulation.startAll().startClients().storm(shape.faults(), shape.storm()).heal();
        simulation.runUntil("the founding", simulation::founded, BOUND);
        if (isManual) {
            setMode(Upgrade.MANUAL);
        }
        long answered = simulation.answered();
        simulation.runUntil("old entries", () -> simulation.answered() > answered + 20, BOUND);
    }

    private void setMode(String mode) {
        MetadataEntry entry =
                new MetadataEntry.SetClusterSetting(ClusterSettings.UPGRADE_FINALIZE, mode);
        boolean isManual = mode.equals(Upgrade.MANUAL);
        for (int tries = 0; Upgrade.isManual(simulation.newestView()) != isManual; tries++) {
            SimNode through = simulation.node(new NodeId(1 + tries % shape.config().nodes()));
            if (tries == TRIES_MAX) {
                throw simulation.world.unsafe("the mode " + mode + " is refused");
            } else if (through.isUp()) {
                simulation.operator.propose(through, entry);
            }
            simulation.run(Duration.ofMillis(500));
        }
    }

    /// A new node joins, and the lost one is removed.
    private void replace(NodeId lost) {
        simulation.retire(lost);
        NodeId joined = simulation.join();
        simulation.install(joined, World.NEW_BUILD);
        simulation.runUntil(
                joined + " to join",
                () -> simulation.newestView().topology().stateOf(joined) == NodeState.ACTIVE,
                BOUND);
        simulation.remove(lost);
    }
}

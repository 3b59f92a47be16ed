package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.engines.SimEngines;
import dev.quorate.internal.kvsim.listengine.ListEngineArchive;
import dev.quorate.internal.kvsim.listengine.ListEngineClients;
import dev.quorate.internal.kvsim.listengine.RecoveredListEngine;
import dev.quorate.internal.sim.SimCluster;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/// The scenarios of an application's storage engine. Clients change the catalog, and write what
/// requires it, while vShards move and appliers lag.
///
/// Checks rules H3 to H6.
public enum EngineScenario implements CountingScenario {
    /// Backups and the archive must have whole commands, and in the end all. Every other run begins
    /// with a restore.
    ENGINES,
    /// A majority is lost, and `quorate recover` continues with survivors that lag.
    ENGINES_RECOVER,

    /// The applier of one node takes no changes, and other nodes lead instead.
    ENGINES_STUCK;

    private static final int SECONDS = 3;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        ListEngineClients clients = new ListEngineClients(cluster);
        return clients.run.play(
                "the engine",
                () -> {
                    clients.run.start(SECONDS);
                    switch (this) {
                        case ENGINES -> archive(clients);
                        case ENGINES_RECOVER -> recover(clients);
                        case ENGINES_STUCK -> {
                            clients.writeBesideStuckApplier();
                            var _ = clients.settle();
                        }
                    }
                });
    }

    private static void archive(ListEngineClients clients) {
        SimEngines run = clients.run;
        ListEngineArchive archive = new ListEngineArchive(clients);
        if (run.cluster.isOneIn(2)) {
            archive.restoreFirst();
        }
        archive.resume();
        run.load(clients::next);
        run.cluster.storm(1);
        run.stop();
        run.cluster.simulation().heal();
        archive.resume();
        run.cluster.await(
                "the clients",
                ClusterRest.LIMIT,
                () -> run.inFlight() > run.operations ? "they wait" : "");
        // a write with an unknown outcome may still be in a log
        run.cluster.simulation().run(Duration.ofSeconds(1));
        archive.finish();
        archive.requireWhole(clients.settle());
    }

    private static void recover(ListEngineClients clients) {
        SimEngines run = clients.run;
        run.load(clients::next);
        run.cluster.storm(0.3);
        Disaster disaster = new Disaster(run);
        disaster.fallBehind();
        run.cluster.simulation().run(Duration.ofMillis(run.random.nextInt(800)));
        new RecoveredListEngine(clients).strike(disaster);
    }
}

package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.cluster.MoveChecks;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.store.BackupOperator;
import dev.quorate.internal.kvsim.store.FinalChecks;
import dev.quorate.internal.kvsim.store.ProblemChecks;
import dev.quorate.internal.kvsim.store.RecoveredStore;
import dev.quorate.internal.kvsim.store.SimStore;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The scenarios that run the store. In all of them pipelining clients use every data type while
/// vShards move, and backups and restores run, at random.
public enum StoreScenario implements CountingScenario {
    /// Crashes, partitions, pauses, and slow and full disks.
    STORE,

    /// No faults: every call of a client without cluster support must succeed.
    ///
    /// The exception is `UNKNOWN` at the end of a merge.
    STORE_CALM,

    /// The cluster begins at an earlier version, and its nodes are upgraded one by one.
    STORE_UPGRADE,

    /// A majority is lost, and `quorate recover` continues with survivors that lag.
    STORE_RECOVER,
    /// After the faults of [#STORE], a long outage, which the nodes must list as a problem.
    STORE_OUTAGE,

    /// The faults of [#STORE], and strings that grow until they are stored in pages.
    STORE_PAGES;

    private static final int SECONDS = 2;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        int version = this == STORE_UPGRADE ? ClusterVersion.OLDEST_SERVED : cluster.drawBuild();
        SimStore store = new SimStore(cluster);
        if (this != STORE_UPGRADE && this != STORE_RECOVER) {
            store.moveChecks = new MoveChecks(cluster);
        }
        if (this == STORE_PAGES) {
            store.commands.addLongStrings();
        }
        cluster.create(store, config(store.random), faults(store.random), SECONDS, version);
        return store.play("the store", () -> run(store));
    }

    private void run(SimStore store) {
        SimCluster cluster = store.cluster;
        FinalChecks checks = new FinalChecks(store);
        BackupOperator backups = new BackupOperator(store);
        ProblemChecks problems = new ProblemChecks(store);
        cluster.simulation().heal();
        new ClusterRest(store).await();
        startLoad(store, backups);
        switch (this) {
            case STORE, STORE_CALM, STORE_PAGES -> cluster.storm(1);
            case STORE_OUTAGE -> {
                cluster.storm(0.3);
                problems.outage();
            }
            case STORE_UPGRADE -> {
                for (int node = 1; node <= cluster.config().nodes(); node++) {
                    cluster.storm(0.2);
                    cluster.simulation().install(new NodeId(node), ClusterVersion.LATEST);
                }
                cluster.storm(0.7);
                if (cluster.isHarsh()) {
                    cluster.awaitUpgrade();
                }
            }
            case STORE_RECOVER -> {
                Disaster disaster = new Disaster(store);
                cluster.storm(0.4);
                disaster.fallBehind();
                cluster.simulation().run(Duration.ofMillis(store.random.nextInt(800)));
                if (!disaster.strike(new RecoveredStore(store))) {
                    return;
                }
                startLoad(store, backups);
                cluster.simulation().run(Duration.ofMillis(400));
            }
        }
        checks.run(backups);
        problems.requireNone();
    }

    private void startLoad(SimStore store, BackupOperator backups) {
        Prng random = store.random;
        store.isCalm = this == STORE_CALM;
        store.startClients();
        store.repeat(
                Duration.ofMillis(random.pick(List.of(80, 250, 1_000))),
                new MoveOperator(store)::act);
        if (random.nextBoolean()) {
            store.repeat(Duration.ofMillis(600), backups::act);
        }
        if (this != STORE_RECOVER && random.nextBoolean()) {
            store.startScripts(backups);
        }
        if (!store.isCalm && random.nextBoolean()) {
            store.lateSteps.start();
        }
    }

    private Faults faults(Prng random) {
        if (this == STORE_CALM) {
            return Faults.NONE;
        }
        return StoreDraws.drawFaults(random);
    }

    public SimConfig config(Prng random) {
        int nodes = this == STORE_RECOVER ? 3 + random.nextInt(3) : random.pick(List.of(3, 3, 4));
        int replicas = this == STORE_RECOVER ? random.pick(List.of(1, 2, 3, 3, 3)) : 3;
        // pieces of moves are an eighth of the room for requests
        long requestBytes = this == STORE_CALM ? 16_000 : random.pick(List.of(2_000, 16_000));
        return StoreDraws.config(random, nodes, replicas, requestBytes);
    }
}

package dev.quorate.internal.kvsim;

import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.transactions.SimTransactions;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Transactions append unique numbers to several lists, beside plain commands, timers and
/// snapshots, while vShards move and groups are created and merged.
///
/// Checks rules R26 to R34: the dependencies must have no cycle, and no lock, open commit or staged
/// row may remain.
public enum TransactionScenario implements CountingScenario {
    /// Faults of processes, links, disks and clocks; late and repeated steps.
    TRANSACTIONS,
    /// No faults: every transaction must succeed.
    TRANSACTIONS_CALM,
    /// Every limit of transactions and requests is one.
    TRANSACTIONS_TINY,
    /// A coordinator or a leader is killed permanently, right after an entry.
    TRANSACTIONS_KILL,
    /// The cluster begins at an earlier version.
    TRANSACTIONS_UPGRADE;

    private static final long MILLISECOND = 1_000_000;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        Prng random = cluster.random();
        boolean hasRoles = random.chance(0.2);
        SimTransactions program =
                new SimTransactions(cluster, limits(random), this == TRANSACTIONS_CALM, hasRoles);
        cluster.create(
                program,
                config(random),
                faults(random),
                1,
                this == TRANSACTIONS_UPGRADE ? ClusterVersion.OLDEST_SERVED : cluster.drawBuild());
        return program.play(
                "a transaction",
                () -> {
                    cluster.simulation().heal();
                    new ClusterRest(program).await();
                    if (this != TRANSACTIONS_CALM) {
                        program.faults.disturbMessages(hasRoles);
                    }
                    run(program);
                    program.check();
                });
    }

    private void run(SimTransactions program) {
        SimCluster cluster = program.cluster;
        program.repeat(Duration.ofMillis(250), program.clients::burst);
        if (this == TRANSACTIONS_KILL) {
            program.faults.planKill();
        } else {
            program.repeat(
                    Duration.ofMillis(program.random.pick(List.of(100, 300, 2_000))),
                    new MoveOperator(program)::act);
        }
        for (int node = 1;
                this == TRANSACTIONS_UPGRADE && node <= cluster.config().nodes();
                node++) {
            cluster.storm(0.1);
            cluster.simulation().install(new NodeId(node), ClusterVersion.LATEST);
        }
        cluster.storm(this == TRANSACTIONS_UPGRADE ? 1.5 : 1);
        if (this == TRANSACTIONS_UPGRADE && cluster.isHarsh()) {
            cluster.awaitUpgrade();
        }
    }

    private Faults faults(Prng random) {
        if (this == TRANSACTIONS_CALM || this == TRANSACTIONS_KILL) {
            return Faults.NONE;
        }
        return anyFaults(random);
    }

    /// One kind of faults, after which no acknowledged write is lost.
    static Faults anyFaults(Prng random) {
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE.with(FaultKind.GONE_BACK, 0.3),
                                Faults.crashes(random),
                                Faults.crashes(random),
                                Faults.storm(random),
                                Faults.partitions(random),
                                Faults.installs(random),
                                Faults.fullDisks(random),
                                Faults.wildClocks(random)));
        return faults.with(FaultKind.LOST_STATE, 0).withLossesMax(0);
    }

    private TransactionLimits limits(Prng random) {
        TransactionLimits usual = TransactionLimits.DEFAULT;
        if (this == TRANSACTIONS_CALM) {
            return usual;
        }
        boolean isTiny = this == TRANSACTIONS_TINY;
        return new TransactionLimits(
                isTiny ? 1 : random.pick(List.of(2, usual.batchMax())),
                isTiny ? 1 : usual.firstReadBytesMax(),
                random.pick(isTiny ? List.of(1, 30, 30) : List.of(90, usual.commitBytesMax())),
                usual.writeBytesMax(),
                isTiny ? 1 : usual.keptBytesMax(),
                random.pick(List.of(2, 20, 100)) * MILLISECOND,
                random.pick(List.of(50, 200)) * MILLISECOND,
                random.pick(List.of(50, 300)) * MILLISECOND);
    }

    private SimConfig config(Prng random) {
        SimConfig store = StoreScenario.STORE_CALM.config(random);
        return new SimConfig(
                store.nodes(),
                store.groups(),
                store.replicas(),
                store.timing(),
                store.raftLimits(),
                this == TRANSACTIONS_TINY
                        ? new NodeConfig.NodeLimits(
                                1, 1, 0, 1, 1, 500 * MILLISECOND, random.pick(List.of(1, 1_000)))
                        : NodeConfig.NodeLimits.DEFAULT,
                store.shell(),
                store.load());
    }
}

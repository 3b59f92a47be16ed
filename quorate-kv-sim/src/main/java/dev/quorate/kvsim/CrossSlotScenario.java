package dev.quorate.kvsim;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Faults;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.StoredMachine;
import dev.quorate.sim.Violation;
import dev.quorate.transaction.LockTable;
import dev.quorate.types.ClusterVersion;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Pipelining Redis clients use `MULTI`, `WATCH`, scripts, and multi-key and blocking commands
/// across slots, while keys expire and vShards move.
public enum CrossSlotScenario implements ApplicationScenario {
    /// Crashes, partitions, pauses, and slow and full disks.
    STORE_SLOTS,
    /// No faults: every call must succeed.
    STORE_SLOTS_CALM;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public void play(SimCluster cluster) {
        playCounting(cluster);
    }

    /// Runs the scenario, and returns how often each kind of call has succeeded.
    Map<String, Integer> playCounting(SimCluster cluster) {
        CrossSlotStore store = new CrossSlotStore(cluster, this == STORE_SLOTS_CALM);
        cluster.create(
                store,
                StoreScenario.STORE_CALM.config(store.random),
                this == STORE_SLOTS_CALM ? Faults.NONE : StoreScenario.drawFaults(store.random),
                1,
                ClusterVersion.LATEST);
        try {
            run(store);
            return store.counts;
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException bug) {
            throw cluster.unsafe("the store failed", bug);
        } finally {
            store.close();
        }
    }

    private static void run(CrossSlotStore store) {
        SimCluster cluster = store.cluster;
        ClusterRest rest = new ClusterRest(store);
        cluster.simulation().heal();
        rest.await();
        store.startClients();
        store.repeat(
                Duration.ofMillis(store.random.pick(List.of(100, 300, 2_000))),
                new MoveOperator(store)::act);
        cluster.storm(1);
        store.stop();
        cluster.simulation().heal();
        rest.await();
        store.takeAll();
        cluster.await(
                "all locks and rows to be removed",
                ClusterRest.LIMIT,
                () -> leftovers(store, rest));
        switch (store.history.check()) {
            case SERIAL -> store.count("serial histories");
            case UNDECIDED -> store.count("undecided histories");
            case IMPOSSIBLE ->
                    throw cluster.unsafe(
                            "no serial order continues with any of " + store.history.obstacle());
        }
    }

    private static String leftovers(CrossSlotStore store, ClusterRest rest) {
        String busy = rest.unfinished();
        if (!busy.isEmpty()) {
            return busy;
        }
        for (GroupInfo group : rest.view().routing().groups()) {
            List<StoredMachine> replicas = rest.machines(group.id());
            if (replicas.stream().map(StoredMachine::stateHash).distinct().count() > 1) {
                return "the replicas of " + group.id() + " differ";
            }
            for (StoredMachine replica : replicas) {
                if (!new LockTable(replica.remembered()).isEmpty()) {
                    return group.id() + " has locks";
                }
                if (StoredRows.of(replica).userRows() > 0) {
                    // a write with an unknown outcome may have arrived late
                    if (replica.tickAtMicros() > 0) {
                        store.takeAll();
                    }
                    return group.id() + " has " + StoredRows.of(replica);
                }
            }
        }
        return "";
    }
}

package dev.quorate.internal.kvsim;

import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.plainport.CrossSlotStore;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.metadata.GroupInfo;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Pipelining Redis clients use `MULTI`, `WATCH`, scripts, and multi-key and blocking commands
/// across slots, while keys expire and vShards move.
///
/// A search must find one serial order for all replies; it gives up after 50,000 states. No lock or
/// staged row may remain.
public enum CrossSlotScenario implements CountingScenario {
    /// Crashes, partitions, pauses, and slow and full disks.
    STORE_SLOTS,
    /// No faults: every call must succeed.
    STORE_SLOTS_CALM,
    /// With or without faults, and some values are too large for a log entry.
    STORE_LARGE,
    /// With or without faults, on many keys in two slots. Two of them have the same hash.
    ///
    /// Checks rule L1.
    STORE_KEYS,
    /// With or without faults, and every `MGET` of several slots reads views.
    STORE_VIEWS;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        boolean isCalm =
                switch (this) {
                    case STORE_SLOTS -> false;
                    case STORE_SLOTS_CALM -> true;
                    case STORE_LARGE, STORE_KEYS, STORE_VIEWS -> cluster.random().chance(0.3);
                };
        CrossSlotStore store = new CrossSlotStore(cluster, isCalm, this);
        if (this == STORE_VIEWS) {
            store.readViews();
        }
        cluster.create(
                store,
                config(store.random),
                isCalm ? Faults.NONE : StoreDraws.drawFaults(store.random),
                1,
                cluster.drawBuild());
        return store.play("the store", () -> run(store));
    }

    SimConfig config(Prng random) {
        SimConfig usual = StoreScenario.STORE_CALM.config(random);
        if (this != STORE_LARGE) {
            return usual;
        }
        SimConfig.Shell shell = usual.shell();
        return new SimConfig(
                usual.nodes(),
                usual.groups(),
                usual.replicas(),
                usual.timing(),
                usual.raftLimits(),
                // pieces of moves are an eighth of the room for requests, and must fit a simulated
                // entry
                new NodeConfig.NodeLimits(
                        4096, 4096, 1 << 20, 1_000, 640 << 10, 500_000_000L, 1_000),
                new SimConfig.Shell(
                        1 << 20,
                        shell.turnInputsMax(),
                        shell.mailboxMax(),
                        shell.flushEvery(),
                        shell.applyCost()),
                usual.load());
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
        cluster.await("all messages to arrive", ClusterRest.LIMIT, store::undelivered);
        switch (store.history.check()) {
            case SERIAL -> store.count("serial histories");
            case UNDECIDED -> cluster.countUndecided();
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

package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.plainport.ChangingMasters;
import dev.quorate.internal.kvsim.plainport.DisjointKeys;
import dev.quorate.internal.kvsim.plainport.ExpiringPairs;
import dev.quorate.internal.kvsim.plainport.FullDisks;
import dev.quorate.internal.kvsim.plainport.GreedyClients;
import dev.quorate.internal.kvsim.plainport.LeavingClients;
import dev.quorate.internal.kvsim.plainport.LostReplies;
import dev.quorate.internal.kvsim.plainport.PlainPortStore;
import dev.quorate.internal.kvsim.plainport.ViewReaders;
import dev.quorate.internal.kvsim.plainport.WideRequests;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import java.util.Locale;
import java.util.Map;

/// Situations on the Redis ports that random faults rarely create.
public enum PlainPortScenario implements CountingScenario {
    /// Replies to commits and to `WATCH` are lost: [LostReplies].
    STORE_DOUBT,
    /// Keys expire during transactions: [ExpiringPairs].
    STORE_EXPIRY,
    /// Reads on views beside a writer, and while keys expire: [ViewReaders].
    STORE_VIEW_READS,
    /// Greedy clients share a node with modest ones: [GreedyClients].
    STORE_GREEDY,
    /// Requests use very many keys: [WideRequests].
    STORE_WIDE,

    /// Transactions use different keys of the same slots: [DisjointKeys].
    ///
    /// Checks rule L4.
    STORE_APART,
    /// A node cannot serve its clients: [LeavingClients].
    STORE_LEAVING,
    /// Data fills the disks: [FullDisks].
    FULL_DISKS,
    /// Cluster clients list or flush all keys while masters change: [ChangingMasters].
    STORE_MASTERS;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        PlainPortStore store =
                switch (this) {
                    case STORE_DOUBT -> new LostReplies(cluster);
                    case STORE_EXPIRY -> new ExpiringPairs(cluster);
                    case STORE_VIEW_READS -> new ViewReaders(cluster);
                    case STORE_GREEDY -> new GreedyClients(cluster);
                    case STORE_WIDE -> new WideRequests(cluster);
                    case STORE_APART -> new DisjointKeys(cluster);
                    case STORE_LEAVING -> new LeavingClients(cluster);
                    case FULL_DISKS -> new FullDisks(cluster);
                    case STORE_MASTERS -> new ChangingMasters(cluster);
                };
        cluster.create(
                store,
                switch (this) {
                    case STORE_GREEDY, STORE_WIDE ->
                            CrossSlotScenario.STORE_LARGE.config(store.random);
                    case STORE_DOUBT, STORE_EXPIRY, STORE_APART, STORE_VIEW_READS ->
                            StoreScenario.STORE_CALM.config(store.random);
                    case STORE_LEAVING -> ((LeavingClients) store).config();
                    case FULL_DISKS -> ((FullDisks) store).config();
                    case STORE_MASTERS -> ((ChangingMasters) store).config();
                },
                Faults.NONE,
                1,
                cluster.drawBuild());
        return store.play(
                "the store",
                () -> {
                    cluster.simulation().heal();
                    ClusterRest rest = new ClusterRest(store);
                    rest.await();
                    rest.awaitLinks();
                    store.run();
                });
    }
}

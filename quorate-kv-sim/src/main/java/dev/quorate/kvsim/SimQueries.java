package dev.quorate.kvsim;

import dev.quorate.gather.QueryLimits;
import dev.quorate.node.QueryStatus;
import dev.quorate.node.TransactionClient;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Hash64;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// A simulated cluster of [ViewedListMachine]s, with its queries and its final checks.
final class SimQueries extends SimProgram {
    /// The faults and limits of a run.
    ///
    /// @param old a node whose release has no queries; 0 for none
    record Setup(
            QueryLimits limits,
            double stallChance,
            double yieldChance,
            long old,
            boolean viewsServeSnapshots,
            boolean mustSucceed) {}

    final QueryClients clients;
    private final Setup setup;
    private final Map<NodeId, TransactionClient> transactions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();

    SimQueries(SimCluster cluster, Setup setup) {
        super(cluster);
        this.setup = setup;
        clients = new QueryClients(this, setup.mustSucceed());
    }

    boolean isOld(NodeId node) {
        return node.value() == setup.old();
    }

    TransactionClient transactionsOf(StoreProcess process) {
        return Objects.requireNonNull(transactions.get(process.id));
    }

    @Override
    void prepare(StoreProcess process) {
        transactions.put(process.id, process.node.newTransactionClient(this::create));
        SimQueryPorts ports = process.startQueries(setup.limits(), transactionsOf(process));
        ports.stallChance = setup.stallChance();
        ports.yieldChance = setup.yieldChance();
        ports.isOld = this::isOld;
        Stream.of(
                        ItemQueries.GATHER,
                        ItemQueries.ON_LANE,
                        ItemQueries.SCAN,
                        ItemQueries.SHUFFLE,
                        ItemQueries.PASS_ON,
                        ItemQueries.ECHO)
                .forEach(ports.host::register);
    }

    /// Ends faults and load. Then no query, view, reservation or file may remain.
    void check() {
        stop();
        cluster.simulation().heal();
        ClusterRest rest = new ClusterRest(this);
        cluster.await(
                "all queries to end",
                ClusterRest.LIMIT,
                () -> {
                    String busy = leftover();
                    return busy.isEmpty() ? rest.unfinished() : busy;
                });
        if (!violations.isEmpty()) {
            throw cluster.unsafe(violations.getFirst());
        }
        for (NodeId node : nodes()) {
            QueryStatus status = Objects.requireNonNull(queriesOf(node)).host.status();
            counts.merge("spilled", (int) status.spilledBytes(), Integer::sum);
            counts.merge("restart", (int) status.restarts(), Integer::sum);
        }
    }

    private String leftover() {
        for (NodeId node : nodes()) {
            SimQueryPorts ports = Objects.requireNonNull(queriesOf(node));
            QueryStatus status = ports.host.status();
            if (status.running() != 0
                    || status.openViews() != 0
                    || status.memoryBytes() != 0
                    || status.spillBytes() != 0
                    || ports.openFiles != 0
                    || !ports.borrowers.isEmpty()) {
                return node + " keeps files, tickets or " + status;
            }
            for (StoredMachine machine : cluster.machines(node).values()) {
                // those of discarded snapshots expire later
                if (!setup.viewsServeSnapshots()
                        && ((ViewedListMachine) machine).openViews() != 0) {
                    return "a view is open on " + node;
                }
            }
        }
        return "";
    }

    @Override
    int inFlight() {
        return clients.waiting.size();
    }

    @Override
    void receive() {
        clients.waiting.removeIf(process -> !process.isUp());
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new ViewedListMachine(violations::add, setup.viewsServeSnapshots());
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return Hash64.of(snapshot);
    }

    @Override
    public int versionOf(Bytes command) {
        return 1;
    }
}

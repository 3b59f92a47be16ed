package dev.quorate.internal.kvsim.queries;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.SimQueryPorts;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.node.QueryStatus;
import dev.quorate.node.TransactionClient;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// A simulated cluster of [ViewedListMachine]s, with its queries and its final checks.
public final class SimQueries extends SimProgram {
    /// The faults and limits of a run.
    ///
    /// @param old a node whose release has no queries; 0 for none
    /// @param lateChance how often the end of a transaction is delayed
    /// @param tracksWrites whether the machines are [TrackedListMachine]s
    public record Setup(
            QueryLimits limits,
            double stallChance,
            double yieldChance,
            long old,
            boolean viewsServeSnapshots,
            boolean mustSucceed,
            double lateChance,
            boolean tracksWrites) {}

    /// Long enough for several writes.
    private static final long LATE_NANOS_MAX = 100_000_000;

    /// Long enough for a move, and shorter than the silence after which another node is asked.
    private static final long HOLD_NANOS_MAX = 800_000_000;

    public final QueryClients clients;
    private final Setup setup;
    private final Map<NodeId, TransactionClient> transactions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<NodeId, List<Runnable>> heldFrames = new HashMap<>();

    public SimQueries(SimCluster cluster, Setup setup) {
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
    public void prepare(StoreProcess process) {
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

    /// Holds back the frames of queries for a node, so that it opens its views after the others.
    ///
    /// @return delivers them
    Runnable holdFramesFor(NodeId node) {
        List<Runnable> held = new ArrayList<>();
        heldFrames.put(node, held);
        Runnable release =
                () -> {
                    heldFrames.remove(node, held);
                    held.forEach(delivery -> cluster.after(0, delivery));
                    held.clear();
                };
        cluster.after(HOLD_NANOS_MAX, release);
        return release;
    }

    @Override
    public void received(NodeId node, NodeId from, PeerMessage.QueryFrame frame) {
        List<Runnable> held = heldFrames.get(node);
        if (held == null) {
            super.received(node, from, frame);
        } else {
            held.add(() -> super.received(node, from, frame));
        }
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (setup.lateChance() > 0
                && message instanceof PeerMessage.Forward forward
                && forward.kind() == PeerMessage.RequestKind.SESSION_WRITE
                && GroupEntry.decode(forward.payload())
                        instanceof GroupEntry.Transaction(TransactionEntry.Finish _)
                && random.chance(setup.lateChance())) {
            cluster.after(
                    random.nextLong(LATE_NANOS_MAX),
                    () -> cluster.post(to, new NodeInput.Received(from, message)));
            return true;
        }
        return super.delays(from, to, message);
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        if (effect instanceof NodeEffect.Query query
                && query.query() instanceof ViewRequest.LastChange) {
            count("validation");
        }
        super.effect(node, effect);
    }

    /// Ends faults and load. Then no query, view, reservation or file may remain.
    public void check() {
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
    public int inFlight() {
        return clients.waiting.size();
    }

    @Override
    public void receive() {
        clients.waiting.removeIf(process -> !process.isUp());
    }

    @Override
    public StoredMachine create(GroupId group) {
        return setup.tracksWrites()
                ? new TrackedListMachine(violations::add, setup.viewsServeSnapshots())
                : new ViewedListMachine(violations::add, setup.viewsServeSnapshots());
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

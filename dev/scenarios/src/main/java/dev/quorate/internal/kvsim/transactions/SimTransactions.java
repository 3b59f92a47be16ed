package dev.quorate.internal.kvsim.transactions;

import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A simulated cluster of [SlotListMachine]s, with its clients and its final checks.
public final class SimTransactions extends SimProgram {
    public final TransactionFaults faults;
    public final ListClients clients;
    private final TransactionLimits limits;

    public SimTransactions(
            SimCluster cluster, TransactionLimits limits, boolean mustSucceed, boolean hasRoles) {
        super(cluster);
        this.limits = limits;
        faults = new TransactionFaults(this);
        clients = new ListClients(this, mustSucceed, hasRoles);
    }

    /// Ends faults and load. Then no lock, open commit or staged row may remain, and the history
    /// must be strictly serializable.
    public void check() {
        stop();
        faults.stop();
        cluster.simulation().heal();
        ClusterRest rest = new ClusterRest(this);
        cluster.await(
                "all transactions to end",
                ClusterRest.LIMIT,
                () -> {
                    String busy = rest.unfinished();
                    return busy.isEmpty() ? leftover(rest) : busy;
                });
        Map<Integer, SlotList> lists = new TreeMap<>();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            int first = vshard.value() * KeySlot.PER_VSHARD;
            lists.putAll(
                    ((SlotListMachine) rest.owners(vshard).getFirst())
                            .lists.subMap(first, first + KeySlot.PER_VSHARD));
        }
        String error =
                lists.values().stream().allMatch(list -> list.staged.isEmpty())
                        ? clients.history.findError(lists)
                        : "a staged row remains";
        if (error != null) {
            throw cluster.unsafe(error);
        }
    }

    private static String leftover(ClusterRest rest) {
        for (GroupInfo group : rest.view().routing().groups()) {
            // a machine may have lost its unflushed state just now, which its node does not know
            // yet
            if (rest.machines(group.id()).stream().map(StoredMachine::stateHash).distinct().count()
                    > 1) {
                return "the replicas of " + group.id() + " differ";
            }
            for (StoredMachine machine : rest.machines(group.id())) {
                List<LockEvent> left = new LockTable(machine.remembered()).asEvents();
                if (!left.isEmpty()) {
                    return group.id() + " keeps " + left;
                }
            }
        }
        return "";
    }

    @Override
    public int inFlight() {
        return clients.waiting.size() + faults.held;
    }

    @Override
    public void receive() {
        clients.waiting.removeIf(process -> !process.isUp());
    }

    @Override
    public CoreOptions configure(CoreOptions usual) {
        return usual.withTransactions(limits);
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        super.effect(node, effect);
        if (effect instanceof NodeEffect.Apply apply) {
            faults.applying(node, apply);
        } else if (effect instanceof NodeEffect.Transact(CoordinatorEffect.Run run)
                && run.jobs().size() > 1) {
            count("batch");
        }
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        return faults.delays(from, to, message);
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new SlotListMachine();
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

package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Delays forwarded steps of moves and restores, and delivers them while a later step of the same
/// vShard is applied. Random delays rarely hit these moments.
public final class LateSteps {
    private record Held(NodeId to, NodeInput message, VShardId vshard) {}

    private final SimCluster cluster;
    private final List<Held> held = new ArrayList<>();
    private Predicate<ShardChange> isLate = _ -> false;

    private boolean isStarted;
    private @Nullable NodeId lagging;

    LateSteps(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Begins to delay steps, most of them of one kind.
    public void start() {
        isStarted = true;
        Prng random = cluster.random();
        Class<?> kind =
                random.pick(
                        List.<Class<?>>of(
                                ShardChange.Discard.class,
                                ShardChange.Discard.class,
                                ShardChange.Receive.class,
                                ShardChange.Restore.class,
                                ShardChange.Activate.class));
        isLate = step -> random.chance(kind.isInstance(step) ? 0.7 : 0.005);
    }

    /// Delays no more steps, and drops those that it holds.
    public void stop() {
        isLate = _ -> false;
        held.clear();
        isStarted = false;
    }

    /// Keeps the entries of group 0 from a node for a while. That node takes over a move whose step
    /// is late.
    void lag(NodeId node) {
        if (isStarted && lagging == null) {
            lagging = node;
            cluster.after(120_000_000, () -> lagging = null);
        }
    }

    boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (to.equals(lagging)
                && message instanceof PeerMessage.Raft raft
                && raft.group().equals(GroupId.METADATA)) {
            return true;
        }
        if (message instanceof PeerMessage.Forward forward
                && forward.kind() == PeerMessage.RequestKind.SESSION_WRITE
                && GroupEntry.decode(forward.payload()) instanceof GroupEntry.Move(var change)) {
            ShardChange step = change.step();
            if (isLate.test(step)) {
                held.add(new Held(to, new NodeInput.Received(from, message), step.vshard()));
                changeDriver(step.vshard());
                return true;
            }
        }
        return false;
    }

    private void changeDriver(VShardId vshard) {
        MetadataView view = cluster.view();
        VShardMoves.Row move = view == null ? null : view.vshardMoves().row(vshard);
        if (move != null && lagging != null) {
            cluster.simulation().transfer(move.source(), lagging);
        }
    }

    void applying(List<Entry> entries) {
        for (Entry entry : entries) {
            if (!held.isEmpty() && GroupEntry.in(entry) instanceof GroupEntry.Move(var step)) {
                release(step.vshard(), step instanceof ShardChange.Mark ? 0.7 : 0.02);
            }
        }
    }

    private void release(VShardId vshard, double chance) {
        for (Held one : List.copyOf(held)) {
            if (one.vshard().equals(vshard) && cluster.random().chance(chance)) {
                held.remove(one);
                cluster.post(one.to(), one.message());
            }
        }
    }
}

package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.VShardId;
import java.util.HashSet;
import java.util.Set;

/// Checks the order of the steps of moves. A wrong order damages data in only one of hundreds of
/// runs.
public final class MoveChecks {
    private record Move(VShardId vshard, long epoch) {}

    private final SimCluster cluster;
    private final Set<Move> cancelled = new HashSet<>();

    public MoveChecks(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void observe(NodeEffect effect) {
        if (effect instanceof NodeEffect.MetadataChanged changed) {
            MetadataView view = changed.after();
            if (RestoreState.in(view.settings()) != null && !view.vshardMoves().rows().isEmpty()) {
                throw cluster.unsafe("vShards move during a restore");
            }
        } else if (effect instanceof NodeEffect.Apply apply) {
            for (Entry entry : apply.entries()) {
                if (GroupEntry.in(entry) instanceof GroupEntry.Move(var change)) {
                    applying(change.step());
                }
            }
        }
    }

    /// Rule R16: the target discards its copy only once the source's log has ended the move.
    private void applying(ShardChange step) {
        if (step instanceof ShardChange.Unfreeze(var vshard, var epoch, var attempt)
                && attempt == ShardChange.Unfreeze.CANCELS) {
            cancelled.add(new Move(vshard, epoch));
        } else if (step instanceof ShardChange.Discard(var vshard, var epoch)
                && !cancelled.contains(new Move(vshard, epoch))) {
            throw cluster.unsafe(
                    "the copy of " + vshard + " is discarded, but its move can resume");
        }
    }
}

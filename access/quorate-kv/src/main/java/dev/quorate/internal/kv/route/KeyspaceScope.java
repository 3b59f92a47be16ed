package dev.quorate.internal.kv.route;

import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The vShards that commands on all keys cover: those of one master, as in a Redis Cluster, or, for
/// clients without cluster support, all.
public final class KeyspaceScope {
    private final @Nullable GroupId[] groupOf = new GroupId[VShardId.COUNT];

    /// @param isCovered tests the number of a vShard
    public KeyspaceScope(ClusterView view, IntPredicate isCovered) {
        for (int v = 0; v < view.groupOfVShard().size(); v++) {
            ClusterView.Group group = view.groupOf(new VShardId(v));
            if (group != null && isCovered.test(v)) {
                groupOf[v] = group.id();
            }
        }
    }

    /// The first covered vShard from `vshard` on; -1 for none.
    public int next(int vshard) {
        for (int v = vshard; v < groupOf.length; v++) {
            if (groupOf[v] != null) {
                return v;
            }
        }
        return -1;
    }

    /// The covered vShards of each group.
    public List<VShardSet> groups() {
        return groups(0, groupOf.length);
    }

    /// The covered vShards of each group in `[first, end)`.
    public List<VShardSet> groups(int first, int end) {
        TreeMap<GroupId, BitSet> groups = new TreeMap<>();
        for (int v = first; v < end; v++) {
            GroupId group = groupOf[v];
            if (group != null) {
                groups.computeIfAbsent(group, _ -> new BitSet()).set(v);
            }
        }
        return groups.values().stream().map(VShardSet::of).toList();
    }
}

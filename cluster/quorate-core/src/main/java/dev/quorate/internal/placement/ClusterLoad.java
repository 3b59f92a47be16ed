package dev.quorate.internal.placement;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The load of the whole cluster: the last report of each node.
///
/// @param slow nodes whose disks are much slower than those of the others
/// @param cold groups that have had next to nothing to do for a long time
/// @param isSteady whether no node's load has just begun, ended or changed much. The nodes measure
///   at different times, so that such a change looks like an uneven load for some seconds.
/// @param stored approximate size of each vShard's data on the disk of one node, as far as known
public record ClusterLoad(
        SortedMap<NodeId, NodeLoad> nodes,
        Set<NodeId> slow,
        Set<GroupId> cold,
        boolean isSteady,
        SortedMap<VShardId, Long> stored) {
    /// Nothing is known.
    public static final ClusterLoad UNKNOWN = new ClusterLoad(new TreeMap<>(), Set.of());

    /// Loads of less weight are no reason to change anything.
    public static final long NOTABLE = 1_000;

    /// The load of one group: sums over all nodes, but the longest of their p95.
    ///
    /// @param weight see [ClusterLoad#weights]
    public record Group(
            long writes,
            long reads,
            long bytes,
            long processorMicros,
            long p95Micros,
            long weight) {
        private static final Group NONE = new Group(0, 0, 0, 0, 0, 0);

        private Group plus(Group more) {
            return new Group(
                    writes + more.writes,
                    reads + more.reads,
                    bytes + more.bytes,
                    processorMicros + more.processorMicros,
                    Math.max(p95Micros, more.p95Micros),
                    weight + more.weight);
        }
    }

    public ClusterLoad {
        nodes = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
        slow = Set.copyOf(slow);
        cold = Set.copyOf(cold);
        stored = Collections.unmodifiableSortedMap(new TreeMap<>(stored));
    }

    /// A load without sizes.
    public ClusterLoad(
            SortedMap<NodeId, NodeLoad> nodes,
            Set<NodeId> slow,
            Set<GroupId> cold,
            boolean isSteady) {
        this(nodes, slow, cold, isSteady, new TreeMap<>());
    }

    /// A steady load without cold groups.
    public ClusterLoad(SortedMap<NodeId, NodeLoad> nodes, Set<NodeId> slow) {
        this(nodes, slow, Set.of(), /* isSteady= */ true);
    }

    /// Whether at least one node has reported.
    public boolean isKnown() {
        return !nodes.isEmpty();
    }

    /// The load of each vShard as one number, by the vShard's: per second one for a read and for a
    /// KiB, and four for a write, which all replicas apply.
    public long[] weights() {
        long[] weights = new long[VShardId.COUNT];
        for (NodeLoad node : nodes.values()) {
            node.vshards().forEach(one -> weights[one.vshard().value()] += one.weight());
        }
        return weights;
    }

    /// Approximate size of a group's data, in bytes; -1 if it is not known.
    ///
    /// @param vshards the vShards that the group owns
    public long stored(List<VShardId> vshards) {
        long sum = 0;
        boolean isKnown = vshards.isEmpty();
        for (VShardId vshard : vshards) {
            isKnown |= stored.containsKey(vshard);
            sum += stored.getOrDefault(vshard, 0L);
        }
        return isKnown ? sum : -1;
    }

    /// Requests to the vShards that are in use, by number.
    public List<NodeLoad.VShard> byVShard() {
        Map<VShardId, NodeLoad.VShard> sums = new TreeMap<>();
        for (NodeLoad node : nodes.values()) {
            node.vshards().forEach(one -> sums.merge(one.vshard(), one, NodeLoad.VShard::plus));
        }
        return List.copyOf(sums.values());
    }

    /// The load of each group.
    ///
    /// @param owners the group of each vShard
    public ByGroup byGroup(List<GroupId> owners) {
        Map<GroupId, Group> groups = new TreeMap<>();
        for (NodeLoad node : nodes.values()) {
            for (NodeLoad.VShard one : node.vshards()) {
                groups.merge(
                        owners.get(one.vshard().value()),
                        new Group(one.writes(), one.reads(), one.bytes(), 0, 0, one.weight()),
                        Group::plus);
            }
            for (NodeLoad.Group one : node.groups()) {
                groups.merge(
                        one.group(),
                        new Group(0, 0, 0, one.processorMicros(), one.p95Micros(), 0),
                        Group::plus);
            }
        }
        return new ByGroup(owners, groups, weights());
    }

    /// The load of the groups.
    public static final class ByGroup {
        private final List<GroupId> owners;
        private final Map<GroupId, Group> groups;
        private final long[] weights;

        private ByGroup(List<GroupId> owners, Map<GroupId, Group> groups, long[] weights) {
            this.owners = owners;
            this.groups = groups;
            this.weights = weights;
        }

        /// The load of a group.
        public Group of(GroupId group) {
            return groups.getOrDefault(group, Group.NONE);
        }

        /// The vShard that has more than half of its group's load, so that a split would not help;
        /// null if there is none.
        public @Nullable VShardId hotVShard(GroupId group) {
            for (int v = 0; v < owners.size(); v++) {
                if (owners.get(v).equals(group)
                        && weights[v] >= NOTABLE
                        && 2 * weights[v] > of(group).weight()) {
                    return new VShardId(v);
                }
            }
            return null;
        }
    }
}

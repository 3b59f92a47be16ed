package dev.quorate.node;

import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A node's view of its cluster at one instant. Immutable; the node publishes a new view whenever
/// topology, routing or a leader changes.
///
/// @param epoch log index of group 0 that `nodes`, `groups` and `groupOfVShard` reflect; `0` before
///   the first view
/// @param nodes by id
/// @param groups by id, group 0 included
/// @param groupOfVShard the owning group of each vShard, [VShardId#COUNT] of them; empty before the
///   first view
public record ClusterView(
        ClusterId cluster,
        NodeId self,
        long epoch,
        List<Node> nodes,
        List<Group> groups,
        List<GroupId> groupOfVShard) {
    /// One node.
    ///
    /// @param client `host:port` of its Redis listener; empty if it has none
    /// @param linkUp whether this node has a link to it now (`true` for itself)
    /// @param reach its state in the cluster's failure detector
    public record Node(
            NodeId id, String state, String links, String client, boolean linkUp, Reach reach) {}

    /// A node's state in the failure detector. It does not affect membership.
    public enum Reach {
        /// Not probed yet.
        UNKNOWN,
        /// It answers probes.
        ALIVE,
        /// It did not answer, and can still refute the suspicion.
        SUSPECT,
        /// It did not refute the suspicion in time.
        DEAD,
        /// It announced that it stops.
        LEFT
    }

    /// One group.
    ///
    /// @param replicas the nodes that hold its replicas; the first is the preferred leader
    /// @param leader null while no leader is known
    /// @param term the term in which `leader` leads
    public record Group(GroupId id, List<NodeId> replicas, @Nullable NodeId leader, long term) {}

    public ClusterView {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        groupOfVShard = List.copyOf(groupOfVShard);
    }

    /// The group that owns a vShard, or null before the first view.
    public @Nullable Group groupOf(VShardId vshard) {
        if (groupOfVShard.isEmpty()) {
            return null;
        }
        return group(groupOfVShard.get(vshard.value()));
    }

    /// The group with this id, or null.
    public @Nullable Group group(GroupId id) {
        // ids are dense and sorted in most clusters, so the id is usually the position
        int guess = Math.toIntExact(Math.min(id.value(), groups.size() - 1L));
        if (guess >= 0 && groups.get(guess).id().equals(id)) {
            return groups.get(guess);
        }
        for (Group group : groups) {
            if (group.id().equals(id)) {
                return group;
            }
        }
        return null;
    }

    /// The node with this id, or null.
    public @Nullable Node node(NodeId id) {
        for (Node node : nodes) {
            if (node.id().equals(id)) {
                return node;
            }
        }
        return null;
    }

    /// The other nodes, except those that are [Reach#DEAD] or have [Reach#LEFT].
    public List<NodeId> otherLiveNodes() {
        return nodes.stream()
                .filter(node -> node.reach() != Reach.DEAD && node.reach() != Reach.LEFT)
                .map(Node::id)
                .filter(id -> !id.equals(self))
                .toList();
    }

    /// Whether this node knows a leader for every group.
    public boolean ready() {
        return !groupOfVShard.isEmpty()
                && groups.stream().allMatch(group -> group.leader() != null);
    }

    /// Group 0, and the groups that own vShards.
    public List<Group> groupsInUse() {
        Set<GroupId> owners = Set.copyOf(groupOfVShard);
        return groups.stream()
                .filter(group -> group.id().equals(GroupId.METADATA) || owners.contains(group.id()))
                .toList();
    }
}

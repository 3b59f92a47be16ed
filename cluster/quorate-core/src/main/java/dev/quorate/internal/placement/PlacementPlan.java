package dev.quorate.internal.placement;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The placement that results from all moves planned so far in one call. Contains nodes only;
/// replica ids are assigned when a move is executed.
final class PlacementPlan {
    private final NodeInventory inventory;
    private final List<GroupInfo> groups;
    private final List<NodeId> usable;
    private final TreeMap<NodeId, Integer> loads = new TreeMap<>();
    private final Map<GroupId, Move> moves = new LinkedHashMap<>();

    PlacementPlan(MetadataView view, NodeInventory inventory) {
        this.inventory = inventory;
        groups = view.routing().groups();
        usable = inventory.usable();
        for (NodeId node : usable) {
            loads.put(node, 0);
        }
        for (GroupInfo group : groups) {
            for (Member member : group.members()) {
                count(group, member.node(), 1);
            }
        }
    }

    List<GroupInfo> groups() {
        return groups;
    }

    /// The planned moves in the order of planning.
    List<Move> moves() {
        return List.copyOf(moves.values());
    }

    /// Whether a move of the group may be planned: its previous step is complete and no other move
    /// is planned.
    boolean isOpen(GroupInfo group) {
        return group.isSettled() && !moves.containsKey(group.id());
    }

    /// The nodes of the group's replicas after the planned moves.
    List<NodeId> nodes(GroupInfo group) {
        List<NodeId> nodes = new ArrayList<>();
        Move move = moves.get(group.id());
        for (Member member : group.members()) {
            if (move == null || !member.equals(move.leaving())) {
                nodes.add(member.node());
            }
        }
        if (move != null && move.to() != null) {
            nodes.add(move.to());
        }
        return nodes;
    }

    /// Number of data-group replicas on the node after the planned moves.
    int load(NodeId node) {
        return loads.getOrDefault(node, 0);
    }

    int totalLoad() {
        return loads.values().stream().mapToInt(Integer::intValue).sum();
    }

    /// The best answering node for one more replica: one that the constraints allow, with the
    /// fewest others in its failure domain, then the lowest load, then the highest weight for the
    /// group.
    ///
    /// @param leaving the replica that is removed, whose node may be chosen again; null for none
    @Nullable NodeId candidate(GroupInfo group, @Nullable Member leaving) {
        List<NodeId> staying = new ArrayList<>(nodes(group));
        if (leaving != null) {
            staying.remove(leaving.node());
        }
        NodeId best = null;
        for (NodeId node : usable) {
            if (inventory.isTarget(node)
                    && !staying.contains(node)
                    && (best == null || isBetter(group, staying, node, best))) {
                best = node;
            }
        }
        return best;
    }

    /// Plans to remove `leaving` and to add a replica on `to`; replaces an earlier plan for the
    /// group.
    void move(
            GroupInfo group,
            @Nullable Member leaving,
            @Nullable NodeId to,
            PlacementStep.Reason reason) {
        for (NodeId node : nodes(group)) {
            count(group, node, -1);
        }
        moves.put(group.id(), new Move(group, leaving, to, reason));
        for (NodeId node : nodes(group)) {
            count(group, node, 1);
        }
    }

    private boolean isBetter(GroupInfo group, List<NodeId> staying, NodeId node, NodeId best) {
        int order =
                Integer.compare(
                        inventory.misfit(group, staying, node),
                        inventory.misfit(group, staying, best));
        if (order == 0 && group.id().equals(GroupId.METADATA)) {
            order = Boolean.compare(inventory.isActive(best), inventory.isActive(node));
        }
        if (order == 0 && !group.id().equals(GroupId.METADATA)) {
            order = Integer.compare(load(node), load(best));
        }
        if (order == 0) {
            order =
                    Long.compareUnsigned(
                            Rendezvous.weight(group.id(), best),
                            Rendezvous.weight(group.id(), node));
        }
        return order < 0;
    }

    private void count(GroupInfo group, NodeId node, int change) {
        // group 0 is small and on every node: it does not count as load
        if (!group.id().equals(GroupId.METADATA) && loads.containsKey(node)) {
            loads.merge(node, change, Integer::sum);
        }
    }
}

package dev.quorate.internal.placement;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Spreads replicas evenly with as few moves as possible: first changes the targets of moves that
/// are planned anyway, and only then plans additional ones.
final class LoadBalance {
    private record Redirection(Move move, NodeId from) {}

    private final PlacementPlan plan;
    private final NodeInventory inventory;

    LoadBalance(PlacementPlan plan, NodeInventory inventory) {
        this.plan = plan;
        this.inventory = inventory;
    }

    /// Changes the targets of planned moves to the nodes with the least load; if a replica cannot
    /// go there itself, through a chain of other moves.
    void redirect() {
        boolean redirected = true;
        while (redirected) {
            redirected = false;
            List<NodeId> busiest = busiest();
            int least = plan.load(busiest.getLast());
            for (int i = 0; !redirected && i < busiest.size(); i++) {
                redirected = plan.load(busiest.get(i)) > least + 1 && redirectFrom(busiest.get(i));
            }
        }
    }

    /// Moves replicas from nodes above the average load to nodes below it, never so that this makes
    /// another move necessary.
    ///
    /// @param movesMax maximum number of moves; the rest follows in the next call
    void shift(int movesMax) {
        List<NodeId> nodes = inventory.usable();
        int floor = plan.totalLoad() / nodes.size();
        int ceiling = (plan.totalLoad() + nodes.size() - 1) / nodes.size();
        boolean moved = true;
        for (int moves = 0; moved && moves < movesMax; moves++) {
            moved = false;
            List<NodeId> busiest = busiest();
            for (int hi = 0; !moved && hi < busiest.size(); hi++) {
                for (int lo = busiest.size() - 1; !moved && lo > hi; lo--) {
                    NodeId from = busiest.get(hi);
                    NodeId to = busiest.get(lo);
                    // with constraints, the average of all nodes is out of reach for some
                    boolean isOnTheWay =
                            inventory.hasConstraints()
                                    || (plan.load(from) > floor && plan.load(to) < ceiling);
                    moved = plan.load(from) - plan.load(to) > 1 && isOnTheWay && shift(from, to);
                }
            }
        }
    }

    private List<NodeId> busiest() {
        List<NodeId> busiest = new ArrayList<>(inventory.usable());
        busiest.sort((a, b) -> Integer.compare(plan.load(b), plan.load(a)));
        return busiest;
    }

    /// Redirects one replica from `start` to a node with a load that is smaller by at least two.
    /// Breadth first, so that the fewest moves change.
    private boolean redirectFrom(NodeId start) {
        Map<NodeId, Redirection> reachedBy = new HashMap<>();
        Deque<NodeId> open = new ArrayDeque<>();
        open.add(start);
        while (!open.isEmpty()) {
            NodeId node = open.removeFirst();
            for (Move move : plan.moves()) {
                if (!move.isFree() || !node.equals(move.to())) {
                    continue;
                }
                for (NodeId next : inventory.usable()) {
                    if (next.equals(start)
                            || reachedBy.containsKey(next)
                            || !mayGoInstead(move, node, next)) {
                        continue;
                    }
                    reachedBy.put(next, new Redirection(move, node));
                    if (plan.load(next) <= plan.load(start) - 2) {
                        redirectAlong(reachedBy, next, start);
                        return true;
                    }
                    open.add(next);
                }
            }
        }
        return false;
    }

    private void redirectAlong(Map<NodeId, Redirection> reachedBy, NodeId end, NodeId start) {
        @Nullable NodeId at = end;
        while (at != null && !at.equals(start)) {
            Redirection redirection = reachedBy.get(at);
            if (redirection != null) {
                Move move = redirection.move();
                plan.move(move.group(), move.leaving(), at, move.reason());
            }
            at = redirection == null ? null : redirection.from();
        }
    }

    private boolean mayGoInstead(Move move, NodeId planned, NodeId other) {
        if (move.group().id().equals(GroupId.METADATA)) {
            return false;
        }
        List<NodeId> staying = new ArrayList<>(plan.nodes(move.group()));
        staying.remove(planned);
        return inventory.isTarget(other)
                && !staying.contains(other)
                && inventory.misfit(move.group(), staying, other)
                        <= inventory.misfit(move.group(), staying, planned);
    }

    /// Moves one replica between two nodes, of the group with the highest weight for the target.
    private boolean shift(NodeId from, NodeId to) {
        GroupInfo best = null;
        for (GroupInfo group : plan.groups()) {
            if (fits(group, from, to) && (best == null || isHeavier(group, best, to))) {
                best = group;
            }
        }
        Member leaving = best == null ? null : best.memberOn(from);
        if (best == null || leaving == null) {
            return false;
        }
        plan.move(best, leaving, to, Reason.BALANCE);
        return true;
    }

    private boolean fits(GroupInfo group, NodeId from, NodeId to) {
        if (group.id().equals(GroupId.METADATA) || !plan.isOpen(group) || !inventory.isTarget(to)) {
            return false;
        }
        List<NodeId> staying = new ArrayList<>(plan.nodes(group));
        return staying.remove(from)
                && !staying.contains(to)
                && inventory.misfit(group, staying, to) <= inventory.misfit(group, staying, from);
    }

    private static boolean isHeavier(GroupInfo group, GroupInfo other, NodeId node) {
        return Long.compareUnsigned(
                        Rendezvous.weight(group.id(), node), Rendezvous.weight(other.id(), node))
                > 0;
    }
}

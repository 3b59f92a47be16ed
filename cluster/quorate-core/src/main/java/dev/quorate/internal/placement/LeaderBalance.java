package dev.quorate.internal.placement;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Spreads the preferred leaders evenly over the eligible nodes with as few changes as possible,
/// and then their load. Only the order of members changes; no replica moves.
final class LeaderBalance {
    /// Maximum number of changes per call; the rest follows in the next.
    private static final int CHANGES_MAX = 256;

    private record Handover(GroupInfo group, NodeId from, Member to) {}

    private final MoveScheduler scheduler;
    private final NodeInventory inventory;
    private final ClusterLoad load;
    private final MetadataView view;
    private final TreeMap<NodeId, Integer> leads = new TreeMap<>();

    LeaderBalance(
            MetadataView view, MoveScheduler scheduler, NodeInventory inventory, ClusterLoad load) {
        this.view = view;
        this.load = load;
        this.scheduler = scheduler;
        this.inventory = inventory;
    }

    void run() {
        for (GroupInfo group : scheduler.groups()) {
            for (Member member : scheduler.members(group)) {
                if (mayLead(group, member)) {
                    leads.putIfAbsent(member.node(), 0);
                }
            }
        }
        for (GroupInfo group : scheduler.groups()) {
            count(group, scheduler.members(group).getFirst().node(), 1);
        }
        for (GroupInfo group : scheduler.groups()) {
            evacuate(group);
        }
        int changes = 0;
        while (changes < CHANGES_MAX && balanceOnce()) {
            changes++;
        }
        if (changes == 0 && load.isKnown() && load.isSteady()) {
            new LeaderLoad(view, load, scheduler, this::mayTakeOver, leads).run();
        }
    }

    private boolean mayLead(GroupInfo group, Member member) {
        return isAble(group, member)
                && (inventory.isPreferredAsLeader(member.node()) || !hasPreferred(group));
    }

    private boolean isAble(GroupInfo group, Member member) {
        return inventory.mayLead(group, member) && !load.slow().contains(member.node());
    }

    /// Whether a member can lead that satisfies the operator's conditions on leaders.
    private boolean hasPreferred(GroupInfo group) {
        return scheduler.members(group).stream()
                .anyMatch(one -> inventory.isPreferredAsLeader(one.node()) && isAble(group, one));
    }

    private boolean mayTakeOver(GroupInfo group, Member member) {
        return inventory.mayTakeOver(group, member) && mayLead(group, member);
    }

    /// Prefers another member if the preferred one may not lead.
    private void evacuate(GroupInfo group) {
        Member first = scheduler.members(group).getFirst();
        if (scheduler.isMoving(group) || mayLead(group, first)) {
            return;
        }
        Member best = null;
        for (Member member : scheduler.members(group)) {
            if (mayTakeOver(group, member) && (best == null || isBetter(group, member, best))) {
                best = member;
            }
        }
        if (best != null) {
            handOver(group, first.node(), best, reason(group, first));
        }
    }

    /// Why the member may not lead.
    private Reason reason(GroupInfo group, Member member) {
        if (inventory.isDrained(member.node())) {
            return Reason.MAINTENANCE;
        }
        if (isAble(group, member)) {
            return Reason.PREFERENCE;
        }
        return inventory.mayLead(group, member) ? Reason.SLOW : Reason.UNABLE;
    }

    private boolean isBetter(GroupInfo group, Member member, Member best) {
        int order = Integer.compare(lead(member.node()), lead(best.node()));
        return order == 0
                ? Long.compareUnsigned(
                                Rendezvous.weight(group.id(), member.node()),
                                Rendezvous.weight(group.id(), best.node()))
                        > 0
                : order < 0;
    }

    /// Passes one group from a node that leads most to one that leads at least two less; if they
    /// share no group, through a chain of other nodes.
    private boolean balanceOnce() {
        int most = leads.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        int least = leads.values().stream().mapToInt(Integer::intValue).min().orElse(0);
        if (most < least + 2) {
            return false;
        }
        for (NodeId start : leads.keySet()) {
            if (lead(start) == most && handOver(start)) {
                return true;
            }
        }
        return false;
    }

    /// Searches the chain breadth first, so that the fewest groups change.
    private boolean handOver(NodeId start) {
        Map<NodeId, Handover> reachedBy = new HashMap<>();
        Deque<NodeId> open = new ArrayDeque<>();
        open.add(start);
        while (!open.isEmpty()) {
            NodeId node = open.removeFirst();
            for (GroupInfo group : scheduler.groups()) {
                if (!isLedBy(group, node)) {
                    continue;
                }
                for (Member member : scheduler.members(group)) {
                    NodeId next = member.node();
                    if (next.equals(start)
                            || reachedBy.containsKey(next)
                            || !mayTakeOver(group, member)) {
                        continue;
                    }
                    reachedBy.put(next, new Handover(group, node, member));
                    if (lead(next) <= lead(start) - 2) {
                        handOverAlong(reachedBy, next, start);
                        return true;
                    }
                    open.add(next);
                }
            }
        }
        return false;
    }

    private void handOverAlong(Map<NodeId, Handover> reachedBy, NodeId end, NodeId start) {
        @Nullable NodeId at = end;
        while (at != null && !at.equals(start)) {
            Handover step = reachedBy.get(at);
            if (step != null) {
                handOver(step.group(), step.from(), step.to(), Reason.LEADER);
            }
            at = step == null ? null : step.from();
        }
    }

    private void handOver(GroupInfo group, NodeId from, Member to, Reason reason) {
        scheduler.prefer(group, to, reason);
        count(group, from, -1);
        count(group, to.node(), 1);
    }

    private boolean isLedBy(GroupInfo group, NodeId node) {
        return !scheduler.isMoving(group)
                && counts(group)
                && scheduler.members(group).getFirst().node().equals(node);
    }

    /// Spare groups cost their leaders nothing, and must not displace the one that has the data.
    private boolean counts(GroupInfo group) {
        return !group.id().equals(GroupId.METADATA) && !Layout.isSpare(view, group.id());
    }

    private int lead(NodeId node) {
        return leads.getOrDefault(node, 0);
    }

    private void count(GroupInfo group, NodeId node, int change) {
        if (counts(group) && leads.containsKey(node)) {
            leads.merge(node, change, Integer::sum);
        }
    }
}

package dev.quorate.internal.placement;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Selects the planned moves that are executed now, within the limits on concurrent moves.
///
/// Replacing a lost replica of group 0 ignores the limits: until it is replaced, its node does not
/// learn of other replicas placed on it, so their moves wait for this one.
final class MoveScheduler {
    private final MetadataView view;
    private final PlacementOptions options;
    private final NodeInventory inventory;
    private final List<GroupInfo> groups;
    private final Map<GroupId, PlacementStep> steps = new LinkedHashMap<>();
    private final TreeSet<GroupId> moving = new TreeSet<>();
    private final TreeMap<NodeId, Integer> arrivals = new TreeMap<>();
    private long nextReplicaId;
    private int moves;

    MoveScheduler(MetadataView view, NodeInventory inventory, PlacementOptions options) {
        this.view = view;
        this.options = options;
        this.inventory = inventory;
        groups = view.routing().groups();
        nextReplicaId = view.nextReplicaId();
        for (GroupInfo group : groups) {
            if (!group.isSettled()) {
                countOngoing(group);
            }
        }
    }

    List<GroupInfo> groups() {
        return groups;
    }

    /// The steps in order; new replicas are numbered in the order in which group 0 applies them.
    List<PlacementStep> steps() {
        Map<Member, Member> numbered = new HashMap<>();
        long next = view.nextReplicaId();
        List<PlacementStep> all = new ArrayList<>();
        for (PlacementStep step : steps.values()) {
            for (Member member : step.members()) {
                next = number(member, next, numbered);
            }
            for (Member listener : step.listeners()) {
                next = number(listener, next, numbered);
            }
            all.add(
                    new PlacementStep(
                            step.group(),
                            replaceIds(step.members(), numbered),
                            replaceIds(step.listeners(), numbered),
                            step.reason(),
                            step.from(),
                            step.to()));
        }
        return List.copyOf(all);
    }

    private long number(Member member, long next, Map<Member, Member> numbered) {
        if (member.replica().value() < view.nextReplicaId()) {
            return next;
        }
        numbered.put(member, new Member(member.node(), new ReplicaId(next)));
        return next + 1;
    }

    private static List<Member> replaceIds(List<Member> members, Map<Member, Member> numbered) {
        return members.stream().map(member -> numbered.getOrDefault(member, member)).toList();
    }

    /// The members that the group is assigned, including the steps so far.
    List<Member> members(GroupInfo group) {
        PlacementStep step = steps.get(group.id());
        return step == null ? group.members() : step.members();
    }

    /// Whether a replica of the group is moving or about to move.
    boolean isMoving(GroupInfo group) {
        return moving.contains(group.id());
    }

    /// Accepts the move if the limits allow it.
    void take(Move move) {
        GroupInfo group = move.group();
        boolean isNew = !isMoving(group) && inventory.hasMajority(group);
        if (isNew && moves >= options.movesMax() && !isUrgent(move)) {
            return;
        }
        List<Member> next = new ArrayList<>(group.members());
        if (move.leaving() != null) {
            next.remove(move.leaving());
        }
        NodeId to = move.to();
        if (to != null) {
            Member arriving = replica(group, to, arrivalsMax(move));
            if (arriving == null) {
                return;
            }
            // last: the new replica is still empty and must not be the preferred leader
            next.add(arriving);
        }
        moves += isNew ? 1 : 0;
        moving.add(group.id());
        NodeId from = move.leaving() == null ? null : move.leaving().node();
        steps.put(
                group.id(),
                new PlacementStep(group.id(), next, group.listeners(), move.reason(), from, to));
    }

    /// Makes another member the preferred leader.
    void prefer(GroupInfo group, Member leader, Reason reason) {
        List<Member> next = new ArrayList<>(members(group));
        next.remove(leader);
        next.addFirst(leader);
        NodeId from = group.members().getFirst().node();
        if (next.equals(group.members())) {
            steps.remove(group.id());
        } else {
            steps.put(
                    group.id(),
                    new PlacementStep(
                            group.id(), next, group.listeners(), reason, from, leader.node()));
        }
    }

    /// Adds every node without a vote in group 0 to it as a learner, whatever else moves: the group
    /// never waits for a learner.
    void addLearners() {
        for (GroupInfo zero : groups) {
            if (zero.id().equals(GroupId.METADATA)) {
                addLearners(zero);
            }
        }
    }

    private void addLearners(GroupInfo zero) {
        List<Member> members = members(zero);
        List<Member> listeners = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            Member existing = existing(zero, node.id());
            boolean isLearner =
                    existing == null ? inventory.mustLearn(node) : inventory.mayLearn(zero, node);
            if (isLearner
                    && members.stream().noneMatch(member -> member.node().equals(node.id()))
                    && listeners.size() < GroupInfo.LISTENERS_MAX) {
                listeners.add(
                        existing != null
                                ? existing
                                : new Member(node.id(), new ReplicaId(nextReplicaId++)));
            }
        }
        PlacementStep step = steps.get(zero.id());
        if (step != null || !listeners.equals(zero.listeners())) {
            Reason reason = step == null ? Reason.LISTEN : step.reason();
            NodeId from = step == null ? null : step.from();
            NodeId to = step == null ? null : step.to();
            steps.put(
                    zero.id(), new PlacementStep(zero.id(), members, listeners, reason, from, to));
        }
    }

    private void countOngoing(GroupInfo group) {
        moving.add(group.id());
        // a group without a majority cannot complete its move, and must not block others
        if (inventory.hasMajority(group)) {
            moves++;
            for (Member member : group.members()) {
                if (!group.voters().contains(member)) {
                    arrivals.merge(member.node(), 1, Integer::sum);
                }
            }
        }
    }

    private int arrivalsMax(Move move) {
        return isUrgent(move) ? Integer.MAX_VALUE : options.arrivalsPerNodeMax();
    }

    private static boolean isUrgent(Move move) {
        Member leaving = move.leaving();
        return move.group().id().equals(GroupId.METADATA)
                && leaving != null
                && move.group().isQuarantined(leaving.replica());
    }

    /// The group's existing replica on the node, or a new one; null if too many others are moving
    /// there.
    private @Nullable Member replica(GroupInfo group, NodeId node, int arrivalsMax) {
        Member existing = existing(group, node);
        if (existing != null) {
            return existing;
        }
        if (arrivals.getOrDefault(node, 0) >= arrivalsMax) {
            return null;
        }
        arrivals.merge(node, 1, Integer::sum);
        return new Member(node, new ReplicaId(nextReplicaId++));
    }

    /// The group's replica that is on the node or placed there, unless it has ended or lost its
    /// data.
    private static @Nullable Member existing(GroupInfo group, NodeId node) {
        List<Member> known = new ArrayList<>(group.configuration().all());
        known.addAll(group.members());
        known.addAll(group.listeners());
        for (Member member : known) {
            if (member.node().equals(node)
                    && !group.isQuarantined(member.replica())
                    && !group.isGone(member.replica())) {
                return member;
            }
        }
        return null;
    }
}

package dev.quorate.internal.placement;

import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Spreads the load of leaders: the busiest node passes on a group, or exchanges one, so that the
/// number of groups that each node leads stays even. One change per call.
///
/// It begins only if a node has one and a half times the mean, and only changes that clearly help
/// are made, so that changes end, and small changes of the load cause none.
final class LeaderLoad {
    private final ClusterLoad load;
    private final MetadataView view;
    private final MoveScheduler scheduler;
    private final BiPredicate<GroupInfo, Member> mayTakeOver;
    private final Map<NodeId, Integer> leads;
    private final Map<GroupId, Long> weights = new TreeMap<>();
    private final Map<NodeId, Long> loads = new TreeMap<>();
    private final Map<NodeId, List<GroupInfo>> led = new TreeMap<>();

    /// One group changes its leader, and in return another one.
    private record Change(
            GroupInfo group,
            Member to,
            @Nullable GroupInfo back,
            @Nullable Member backTo,
            long busiest) {}

    /// @param leads number of groups that each eligible node leads
    LeaderLoad(
            MetadataView view,
            ClusterLoad load,
            MoveScheduler scheduler,
            BiPredicate<GroupInfo, Member> mayTakeOver,
            Map<NodeId, Integer> leads) {
        this.view = view;
        this.load = load;
        this.scheduler = scheduler;
        this.mayTakeOver = mayTakeOver;
        this.leads = leads;
    }

    void run() {
        long[] byVShard = load.weights();
        for (int v = 0; v < VShardId.COUNT; v++) {
            GroupId owner = view.routing().groupOf(new VShardId(v));
            if (owner != null) {
                weights.merge(owner, byVShard[v], Long::sum);
            }
        }
        leads.keySet().forEach(node -> loads.put(node, 0L));
        for (GroupInfo group : scheduler.groups()) {
            NodeId leader = scheduler.members(group).getFirst().node();
            if (!group.id().equals(GroupId.METADATA) && loads.containsKey(leader)) {
                loads.merge(leader, weight(group), Long::sum);
                led.computeIfAbsent(leader, _ -> new ArrayList<>()).add(group);
            }
        }
        long sum = loads.values().stream().mapToLong(Long::longValue).sum();
        NodeId busiest = null;
        for (NodeId node : loads.keySet()) {
            busiest = busiest == null || load(node) > load(busiest) ? node : busiest;
        }
        if (busiest == null
                || sum < ClusterLoad.NOTABLE
                || 2 * load(busiest) * loads.size() <= 3 * sum) {
            return;
        }
        Change best = best(busiest);
        if (best != null && 5 * (load(busiest) - best.busiest()) * loads.size() >= sum) {
            scheduler.prefer(best.group(), best.to(), Reason.LOAD);
            if (best.back() != null && best.backTo() != null) {
                scheduler.prefer(best.back(), best.backTo(), Reason.LOAD);
            }
        }
    }

    /// The change after which the busier of the two nodes has least load.
    private @Nullable Change best(NodeId from) {
        Change best = null;
        for (GroupInfo group : led.getOrDefault(from, List.of())) {
            for (Member member : scheduler.members(group)) {
                NodeId to = member.node();
                if (to.equals(from)
                        || scheduler.isMoving(group)
                        || !mayTakeOver.test(group, member)) {
                    continue;
                }
                if (leads.getOrDefault(from, 0) > leads.getOrDefault(to, 0)) {
                    best = better(best, change(from, group, member, null, null));
                }
                for (GroupInfo back : led.getOrDefault(to, List.of())) {
                    Member returning = back.memberOn(from);
                    if (returning != null
                            && !scheduler.isMoving(back)
                            && mayTakeOver.test(back, returning)) {
                        best = better(best, change(from, group, member, back, returning));
                    }
                }
            }
        }
        return best;
    }

    private Change change(
            NodeId from,
            GroupInfo group,
            Member to,
            @Nullable GroupInfo back,
            @Nullable Member backTo) {
        long moved = weight(group) - (back == null ? 0 : weight(back));
        long busiest = Math.max(load(from) - moved, load(to.node()) + moved);
        return new Change(group, to, back, backTo, busiest);
    }

    private static Change better(@Nullable Change best, Change other) {
        return best == null || other.busiest() < best.busiest() ? other : best;
    }

    private long weight(GroupInfo group) {
        return weights.getOrDefault(group.id(), 0L);
    }

    private long load(NodeId node) {
        return loads.getOrDefault(node, 0L);
    }
}

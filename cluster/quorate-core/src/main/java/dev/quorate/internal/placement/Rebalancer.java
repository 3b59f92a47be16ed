package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DecisionLog;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Plans moves of vShards from groups with much load to groups with little. A pure function of the
/// state of group 0 and the load.
///
/// - It counts vShards on their way where they will be, and adds the effect of each planned move.
/// - It begins only if a group has a quarter more than the mean, and goes on down to a tenth more.
/// - A vShard that has moved rests for ten minutes, and its groups are not split during this time.
/// - At most 64 vShards move at a time, including moves begun earlier.
/// - Only groups whose replicas are all on active nodes that report their load get vShards, and
///   only from groups with the same constraints ([PlacementConstraints]).
/// - If no move helps, a group whose state machine works most of the time is split ([HotGroup]).
///   Then a group with much data gives some away ([SizeBalance]), and otherwise a group that has
///   long had nothing to do is merged into another ([ColdGroup]).
public final class Rebalancer {
    /// Value of [ClusterSettings#REBALANCE] with which the leader of group 0 carries out the plans.
    public static final String AUTO = "auto";

    /// Maximum number of vShards that move at a time.
    public static final int MOVES_MAX = 64;

    /// How long a vShard rests after a decision to move it.
    public static final long REST_MICROS = 600_000_000;

    private static final int BEGIN_PERCENT = 125;
    private static final int END_PERCENT = 110;

    /// VShards of one group that should move, and why.
    ///
    /// @param to the group that gets them; null for a new one
    /// @param isMerge whether the group that gives all its vShards away is removed afterwards
    public record Shift(
            List<VShardId> vshards,
            GroupId from,
            @Nullable GroupId to,
            String cause,
            boolean isMerge) {
        public Shift {
            vshards = List.copyOf(vshards);
            if (isMerge && to == null) {
                throw new IllegalArgumentException(from + " cannot be merged into a new group");
            }
        }

        /// VShards that move to a group that remains beside the first one.
        public Shift(List<VShardId> vshards, GroupId from, @Nullable GroupId to, String cause) {
            this(vshards, from, to, cause, /* isMerge= */ false);
        }

        /// The entry that begins the moves and records their cause.
        public MetadataEntry.Batch entry(MetadataView view) {
            if (to == null) {
                return HotGroup.creation(view, from, vshards, cause);
            }
            if (isMerge) {
                return GroupMerges.beginning(view, from, to, cause);
            }
            List<MetadataEntry> entries = new ArrayList<>();
            for (VShardId vshard : vshards) {
                entries.add(new VShardMove.Prepare(vshard, from, to, VShardMove.PAUSE_MICROS));
            }
            entries.add(Decision.onVShards(vshards, from, to, cause));
            return new MetadataEntry.Batch(entries);
        }
    }

    private record Pair(GroupId from, GroupId to) {}

    private final MetadataView view;
    private final PlacementConstraints constraints;
    private final Set<Long> reporting = new TreeSet<>();
    private final long[] weights;
    private final TreeMap<GroupId, Long> loads = new TreeMap<>();
    private final Map<GroupId, List<VShardId>> movable = new HashMap<>();
    private final Set<GroupId> targets = new TreeSet<>();
    private final Map<Pair, List<VShardId>> plan = new LinkedHashMap<>();
    private int moving;

    private Rebalancer(MetadataView view, ClusterLoad load, Set<VShardId> resting) {
        this.view = view;
        constraints = new PlacementConstraints(view);
        weights = load.weights();
        moving = view.vshardMoves().rows().size();
        load.nodes().keySet().forEach(node -> reporting.add(node.value()));
        for (GroupInfo group : view.routing().groups()) {
            boolean isMerging = view.vshardMoves().mergeOf(group.id()) != null;
            if (!group.id().equals(GroupId.METADATA) && !isMerging) {
                loads.put(group.id(), 0L);
                movable.put(group.id(), new ArrayList<>());
                if (isHealthy(group)) {
                    targets.add(group.id());
                }
            }
        }
        for (int v = 0; v < VShardId.COUNT; v++) {
            VShardId vshard = new VShardId(v);
            VShardMoves.Row row = view.vshardMoves().row(vshard);
            GroupId owner = row == null ? view.routing().groupOf(vshard) : row.target();
            if (owner != null && loads.containsKey(owner)) {
                loads.merge(owner, weights[v], Long::sum);
                if (row == null && weights[v] > 0 && !resting.contains(vshard)) {
                    movable.getOrDefault(owner, List.of()).add(vshard);
                }
            }
        }
    }

    /// The moves that should begin now; none during a rolling upgrade, while placement is paused,
    /// or in a compact cluster ([Layout]).
    ///
    /// @param nowMicros the cluster's time
    public static List<Shift> plan(MetadataView view, ClusterLoad load, long nowMicros) {
        if (!load.isKnown()
                || Layout.isCompact(view)
                || Placement.isPaused(view)
                || RestoreState.in(view.settings()) != null
                || ClosedState.withData(view) != null
                || Placement.isUpgrading(view, new NodeInventory(view, SilentNodes.NONE))) {
            return List.of();
        }
        Set<VShardId> resting = new HashSet<>();
        Set<GroupId> restingGroups = new HashSet<>();
        for (DecisionLog.Row row : view.decisions().rows()) {
            Decision decision = row.decision();
            if (!decision.vshards().isEmpty() && nowMicros - row.stampMicros() < REST_MICROS) {
                resting.addAll(decision.vshards());
                restingGroups.addAll(decision.groups());
            }
        }
        Rebalancer rebalancer = new Rebalancer(view, load, resting);
        List<Shift> shifts = rebalancer.run();
        if (shifts.isEmpty() && rebalancer.moving == 0) {
            Set<GroupId> rested = new TreeSet<>(rebalancer.targets);
            rested.removeAll(restingGroups);
            Shift split = HotGroup.split(view, load, rested);
            if (split != null) {
                return List.of(split);
            }
            // sizes are those of the vShards, so they are right immediately after a move
            Shift bySize = SizeBalance.plan(view, load, resting, rebalancer.targets);
            if (bySize != null) {
                return List.of(bySize);
            }
            // a cluster that has just moved or split something needs its groups
            Shift merge = restingGroups.isEmpty() ? ColdGroup.merge(view, load, rested) : null;
            return merge == null ? List.of() : List.of(merge);
        }
        return shifts;
    }

    /// The entries that the leader of group 0 proposes by itself: those of the plan if the cluster
    /// is set to `auto`, otherwise none.
    public static List<MetadataEntry> automatic(
            MetadataView view, ClusterLoad load, long nowMicros) {
        List<MetadataEntry> entries = new ArrayList<>();
        if (load.isSteady() && AUTO.equals(view.settings().get(ClusterSettings.REBALANCE))) {
            plan(view, load, nowMicros).forEach(shift -> entries.add(shift.entry(view)));
        }
        return entries;
    }

    private boolean isHealthy(GroupInfo group) {
        return group.members().stream()
                .allMatch(member -> {
                    NodeInfo node = view.topology().node(member.node());
                    return node != null
                            && node.state() == NodeState.ACTIVE
                            && !view.isRevoked(member.node())
                            && !group.isQuarantined(member.replica())
                            && reporting.contains(member.node().value());
                });
    }

    /// Whether vShards would leave a group with this load.
    ///
    /// @param all load of all groups together
    static boolean isUneven(long load, long all, int groups) {
        return groups > 1
                && all >= ClusterLoad.NOTABLE * groups
                && 100 * load > BEGIN_PERCENT * (all / groups);
    }

    private List<Shift> run() {
        long sum = loads.values().stream().mapToLong(Long::longValue).sum();
        if (loads.size() < 2 || sum < ClusterLoad.NOTABLE * loads.size()) {
            return List.of();
        }
        long mean = sum / loads.size();
        Map<GroupId, Long> before = new TreeMap<>(loads);
        Set<GroupId> stuck = new HashSet<>();
        int percent = BEGIN_PERCENT;
        while (moving < MOVES_MAX) {
            GroupId from = busiest(stuck);
            if (from == null || 100 * load(from) <= percent * mean) {
                break;
            }
            GroupId to = idlest(from);
            VShardId best = to == null ? null : best(from, to, mean);
            if (to == null || best == null) {
                stuck.add(from);
                continue;
            }
            shift(best, from, to);
            percent = END_PERCENT;
        }
        List<Shift> shifts = new ArrayList<>();
        plan.forEach((pair, vshards) ->
                shifts.add(new Shift(vshards, pair.from, pair.to, cause(pair, before, mean))));
        return List.copyOf(shifts);
    }

    private static String cause(Pair pair, Map<GroupId, Long> before, long mean) {
        return "%s had %d %% of the mean load of a group, %s %d %%"
                .formatted(
                        pair.from,
                        100 * before.getOrDefault(pair.from, 0L) / mean,
                        pair.to,
                        100 * before.getOrDefault(pair.to, 0L) / mean);
    }

    private @Nullable GroupId busiest(Set<GroupId> without) {
        GroupId busiest = null;
        for (GroupId group : loads.keySet()) {
            if (!without.contains(group) && (busiest == null || load(group) > load(busiest))) {
                busiest = group;
            }
        }
        return busiest;
    }

    /// The group with the least load that may get vShards of another one.
    private @Nullable GroupId idlest(GroupId from) {
        GroupId idlest = null;
        for (GroupId group : targets) {
            boolean isIdler = idlest == null || load(group) < load(idlest);
            idlest = isIdler && constraints.areEqual(group, from) ? group : idlest;
        }
        return idlest;
    }

    /// The vShard with the highest load that does not make the target busier than the source; null
    /// if there is none with a notable load.
    private @Nullable VShardId best(GroupId from, GroupId to, long mean) {
        VShardId best = null;
        long most = mean / 1_000;
        for (VShardId vshard : movable.getOrDefault(from, List.of())) {
            long weight = weights[vshard.value()];
            if (weight > most && load(to) + weight <= load(from) - weight) {
                best = vshard;
                most = weight;
            }
        }
        return best;
    }

    private void shift(VShardId vshard, GroupId from, GroupId to) {
        plan.computeIfAbsent(new Pair(from, to), _ -> new ArrayList<>()).add(vshard);
        moving++;
        long weight = weights[vshard.value()];
        loads.merge(from, -weight, Long::sum);
        loads.merge(to, weight, Long::sum);
        movable.getOrDefault(from, new ArrayList<>()).remove(vshard);
    }

    private long load(GroupId group) {
        return loads.getOrDefault(group, 0L);
    }
}

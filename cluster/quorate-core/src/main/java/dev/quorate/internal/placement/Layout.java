package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Changes a cluster between its two layouts (ADR 107): *compact*, with all vShards in one group,
/// and *spread*. A pure function of the state of group 0 and the load.
///
/// One entry records the layout and begins all its moves, so a change needs no state of its own,
/// and any leader completes it.
public final class Layout {
    /// The most data of a compact cluster.
    public static final long COMPACT_BYTES_MAX = SizeBalance.SPLIT_BYTES;

    /// The working time per second from which on a group's lane limits its throughput.
    public static final long BUSY_MICROS = 800_000;

    /// Groups that work for less than this together leave one lane enough room.
    private static final long IDLE_MICROS = 500_000;

    private static final String SPREAD = "spread";

    private record Pair(GroupId from, GroupId to) {}

    private Layout() {}

    /// Whether the cluster keeps its vShards in one group, or is moving them there.
    public static boolean isCompact(MetadataView view) {
        return ClusterSettings.COMPACT.equals(view.settings().get(ClusterSettings.LAYOUT));
    }

    /// The name of the layout.
    public static String nameOf(MetadataView view) {
        return isCompact(view) ? ClusterSettings.COMPACT : SPREAD;
    }

    /// Whether a group only waits until a compact cluster spreads.
    public static boolean isSpare(MetadataView view, GroupId group) {
        return isCompact(view)
                && !group.equals(GroupId.METADATA)
                && view.routing().sizeOf(group) == 0;
    }

    /// Why the vShards cannot be spread now, as a sentence; empty if they can.
    public static String whyNotSpread(MetadataView view) {
        String obstacle = obstacle(view);
        if (!obstacle.isEmpty() || isCompact(view)) {
            return obstacle;
        }
        return dataGroups(view).size() == 1
                ? "The cluster has only one group: add some with `quorate groups split`."
                : whyBound(view);
    }

    /// Why the cluster cannot become compact now, as a sentence; empty if it can.
    public static String whyNotCompact(MetadataView view, ClusterLoad load) {
        String cause = whyCompactnessEnds(view, load);
        return Stream.of(
                        obstacle(view),
                        whyBound(view),
                        cause.isEmpty()
                                ? ""
                                : "The cluster would spread again at once, because %s."
                                        .formatted(cause))
                .filter(one -> !one.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String obstacle(MetadataView view) {
        if (!view.founded()) {
            return "This node has not loaded the cluster's groups yet: try again.";
        }
        if (ClosedState.withData(view) != null) {
            return "A standby or a handed-over cluster moves no vShards: try again when it serves"
                    + " clients.";
        }
        if (RestoreState.in(view.settings()) != null) {
            return "A restore is incomplete: try again after it.";
        }
        return isMoving(view)
                ? "vShards are moving: try again when `quorate groups` shows none."
                : "";
    }

    /// Whether a vShard is on its way, or a cancelled move has left a copy.
    public static boolean isMoving(MetadataView view) {
        VShardMoves moves = view.vshardMoves();
        return !moves.rows().isEmpty() || !moves.merges().isEmpty() || !moves.abandoned().isEmpty();
    }

    /// Data must not leave the nodes that an operator has chosen for it.
    private static String whyBound(MetadataView view) {
        PlacementConstraints constraints = new PlacementConstraints(view);
        List<GroupId> groups = dataGroups(view);
        return groups.stream()
                .filter(group -> !constraints.areEqual(group, groups.getFirst()))
                .findFirst()
                .map(group ->
                        "%s and %s have different constraints, so their data must stay apart: see `quorate groups constrain`."
                                .formatted(groups.getFirst(), group))
                .orElse("");
    }

    /// The entry that gives all groups equally many vShards, with as few moves as possible.
    public static MetadataEntry.Batch spreading(MetadataView view, String cause) {
        List<GroupId> groups = dataGroups(view);
        Map<GroupId, Integer> surplus = new HashMap<>();
        for (int i = 0; i < groups.size(); i++) {
            int due = Math.ceilDiv(VShardId.COUNT - i, groups.size());
            surplus.put(groups.get(i), view.routing().sizeOf(groups.get(i)) - due);
        }
        Map<VShardId, GroupId> targets = new TreeMap<>();
        // first to the groups that a spread founding would have chosen, then to their successors
        for (int shift = 0; shift < groups.size(); shift++) {
            for (VShardId vshard : VShardId.all()) {
                GroupId from = ownerOf(view, vshard);
                GroupId to = groups.get((vshard.value() + shift) % groups.size());
                if (surplus.getOrDefault(from, 0) > 0
                        && surplus.getOrDefault(to, 0) < 0
                        && targets.putIfAbsent(vshard, to) == null) {
                    surplus.merge(from, -1, Integer::sum);
                    surplus.merge(to, 1, Integer::sum);
                }
            }
        }
        return entry(view, SPREAD, targets, cause);
    }

    /// The entry that moves all vShards to the group that has most of them.
    public static MetadataEntry.Batch compacting(MetadataView view, String cause) {
        GroupId largest = largest(view);
        Map<VShardId, GroupId> targets = new TreeMap<>();
        VShardId.all().stream()
                .filter(vshard -> !ownerOf(view, vshard).equals(largest))
                .forEach(vshard -> targets.put(vshard, largest));
        return entry(view, ClusterSettings.COMPACT, targets, cause);
    }

    private static MetadataEntry.Batch entry(
            MetadataView view, String layout, Map<VShardId, GroupId> targets, String cause) {
        List<MetadataEntry> entries = new ArrayList<>();
        entries.add(new MetadataEntry.SetClusterSetting(ClusterSettings.LAYOUT, layout));
        Map<Pair, List<VShardId>> moves = new LinkedHashMap<>();
        targets.forEach((vshard, to) ->
                moves.computeIfAbsent(new Pair(ownerOf(view, vshard), to), _ -> new ArrayList<>())
                        .add(vshard));
        moves.forEach((pair, vshards) ->
                entries.addAll(
                        new Rebalancer.Shift(vshards, pair.from(), pair.to(), cause)
                                .entry(view)
                                .entries()));
        return new MetadataEntry.Batch(entries);
    }

    /// The entries with which the leader of group 0 spreads a compact cluster (rule G9).
    public static List<MetadataEntry> automatic(MetadataView view, ClusterLoad load) {
        if (!isCompact(view) || !obstacle(view).isEmpty() || Placement.isPaused(view)) {
            return List.of();
        }
        String cause = whyCompactnessEnds(view, load);
        return cause.isEmpty() ? List.of() : List.of(spreading(view, cause));
    }

    private static String whyCompactnessEnds(MetadataView view, ClusterLoad load) {
        long bytes = load.stored(VShardId.all());
        if (bytes > COMPACT_BYTES_MAX) {
            return "it stores %d MiB, and a compact cluster at most %d MiB"
                    .formatted(bytes >> 20, COMPACT_BYTES_MAX >> 20);
        }
        if (Rebalancer.AUTO.equals(view.settings().get(ClusterSettings.REBALANCE))) {
            return "it balances its load automatically, until `quorate rebalance manual`";
        }
        DiskAlerts alerts = new DiskAlerts(view);
        if (!alerts.hasAny()) {
            return "";
        }
        List<NodeId> holders =
                Objects.requireNonNull(view.routing().group(largest(view))).members().stream()
                        .map(Member::node)
                        .toList();
        boolean hasRoomElsewhere =
                view.topology().nodes().stream()
                        .anyMatch(node ->
                                node.state() == NodeState.ACTIVE
                                        && !holders.contains(node.id())
                                        && alerts.of(node.id()) == null
                                        && hasReplica(view, node.id()));
        return holders.stream()
                .filter(node -> hasRoomElsewhere && alerts.of(node) != null)
                .findFirst()
                .map("the disk of %s is full while another node has room"::formatted)
                .orElse("");
    }

    /// An observer, or a node that constraints exclude, would take no data.
    private static boolean hasReplica(MetadataView view, NodeId node) {
        return view.routing().groups().stream()
                .skip(1)
                .anyMatch(group -> group.memberOn(node) != null);
    }

    /// Which change of the layout would help a cluster of entities, and why; empty for none (rule
    /// G10).
    public static String advice(MetadataView view, ClusterLoad load) {
        if (!view.founded()) {
            return "";
        }
        Map<GroupId, Long> work = new HashMap<>();
        load.nodes()
                .values()
                .forEach(node ->
                        node.groups()
                                .forEach(one ->
                                        work.merge(one.group(), one.processorMicros(), Math::max)));
        long micros =
                dataGroups(view).stream().mapToLong(group -> work.getOrDefault(group, 0L)).sum();
        int outside = VShardId.COUNT - view.routing().sizeOf(largest(view));
        if (isCompact(view) && outside > 0) {
            return isMoving(view)
                    ? ""
                    : "%d vShards of this compact cluster are not in %s. `quorate rebalance compact` moves them there."
                            .formatted(outside, largest(view));
        }
        if (isCompact(view)) {
            return micros < BUSY_MICROS
                    ? ""
                    : "The only group in use works %d %% of the time. `quorate rebalance spread` would use more CPUs, and make transactions cost about four times as much."
                            .formatted(Math.min(100, micros / 10_000));
        }
        boolean helps =
                load.isKnown()
                        && dataGroups(view).size() > 1
                        && micros < IDLE_MICROS
                        && view.topology().nodes().size()
                                <= Math.max(
                                        ReplicationFactor.FAULT_TOLERANT,
                                        Placement.replicationFactor(view))
                        && whyNotCompact(view, load).isEmpty();
        return helps
                ? "Every node stores all data, and all groups together work %d %% of one CPU's time. `quorate rebalance compact` would make writes and transactions cheaper."
                        .formatted(micros / 10_000)
                : "";
    }

    private static GroupId largest(MetadataView view) {
        return dataGroups(view).stream()
                .max(
                        Comparator.comparingInt(view.routing()::sizeOf)
                                .thenComparing(Comparator.<GroupId>reverseOrder()))
                .orElseThrow();
    }

    private static List<GroupId> dataGroups(MetadataView view) {
        return view.routing().groups().stream().skip(1).map(GroupInfo::id).toList();
    }

    private static GroupId ownerOf(MetadataView view, VShardId vshard) {
        return Objects.requireNonNull(view.routing().groupOf(vshard));
    }
}

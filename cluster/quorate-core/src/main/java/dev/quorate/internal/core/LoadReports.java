package dev.quorate.internal.core;

import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/// The last load that each node has reported to this one: only the leader of group 0 gets any.
///
/// A node counts as slow after several reports in which its disk took much longer than that of the
/// median node, and no longer after as many good ones. The load is known only after a few seconds,
/// when every node has had time to report: a part of it would look like an uneven one.
///
/// The load is steady while no node's last report differs much from the one before.
///
/// A group is cold after half an hour in which its state machine never worked for a twentieth of
/// the time, on any node.
final class LoadReports {
    private static final long COMPLETE_NANOS = 6_000_000_000L;
    private static final long VALID_NANOS = 30_000_000_000L;

    /// Nodes measure the sizes once a minute.
    private static final long SIZES_VALID_NANOS = 150_000_000_000L;

    private static final long SLOW_MICROS_MIN = 20_000;
    private static final int SLOW_FACTOR = 4;
    private static final int REPORTS_TO_CHANGE = 3;
    private static final int STEADY_FACTOR = 2;
    private static final long COLD_NANOS = 1_800_000_000_000L;
    private static final long WARM_MICROS = 50_000;

    /// @param against number of the last reports that contradict `isSlow`
    /// @param isSteady whether the load is about the same as in the report before
    private record Report(
            NodeLoad load, long atNanos, boolean isSlow, int against, boolean isSteady) {}

    private record Sizes(List<NodeLoad.Stored> vshards, long atNanos) {}

    private final TreeMap<NodeId, Report> reports = new TreeMap<>();

    // when each group was last warm, or first reported
    private final TreeMap<GroupId, Long> warmNanos = new TreeMap<>();
    private final TreeMap<NodeId, Sizes> stored = new TreeMap<>();

    // the size of each vShard: replicas differ by what they have not compacted yet
    private final TreeMap<VShardId, Long> largest = new TreeMap<>();
    private ClusterLoad current = ClusterLoad.UNKNOWN;
    private long number;
    private long sinceNanos;

    /// Replaces the sizes that a node has reported.
    void stored(NodeId from, List<NodeLoad.Stored> sizes, long nowNanos) {
        stored.put(from, new Sizes(sizes, nowNanos));
        stored.values().removeIf(node -> nowNanos - node.atNanos > SIZES_VALID_NANOS);
        largest.clear();
        stored.values()
                .forEach(node ->
                        node.vshards.forEach(
                                one -> largest.merge(one.vshard(), one.bytes(), Math::max)));
    }

    void add(NodeId from, NodeLoad load, long nowNanos) {
        if (!load.stored().isEmpty()) {
            stored(from, load.stored(), nowNanos);
        }
        reports.values().removeIf(report -> nowNanos - report.atNanos > VALID_NANOS);
        if (reports.isEmpty()) {
            sinceNanos = nowNanos;
            warmNanos.clear();
        }
        for (NodeLoad.Group one : load.groups()) {
            if (one.processorMicros() >= WARM_MICROS) {
                warmNanos.put(one.group(), nowNanos);
            } else {
                warmNanos.putIfAbsent(one.group(), nowNanos);
            }
        }
        Report before = reports.get(from);
        boolean isSlow = before != null && before.isSlow;
        int against = before == null ? 0 : before.against;
        // a disk without writes shows nothing
        if (load.forceMicros() > 0) {
            against = seemsSlow(load.forceMicros(), isSlow) == isSlow ? 0 : against + 1;
        }
        if (against == REPORTS_TO_CHANGE) {
            isSlow = !isSlow;
            against = 0;
        }
        boolean isSteady = before != null && isSimilar(before.load.weight(), load.weight());
        reports.put(from, new Report(load, nowNanos, isSlow, against, isSteady));
        if (nowNanos - sinceNanos < COMPLETE_NANOS) {
            return;
        }
        TreeMap<NodeId, NodeLoad> nodes = new TreeMap<>();
        TreeSet<NodeId> slow = new TreeSet<>();
        reports.forEach((node, report) -> {
            nodes.put(node, report.load());
            if (report.isSlow()) {
                slow.add(node);
            }
        });
        TreeSet<GroupId> cold = new TreeSet<>(warmNanos.keySet());
        cold.removeIf(group -> nowNanos - warmNanos.getOrDefault(group, nowNanos) < COLD_NANOS);
        boolean areSteady = reports.values().stream().allMatch(Report::isSteady);
        current = new ClusterLoad(nodes, slow, cold, areSteady, largest);
        number++;
    }

    private static boolean isSimilar(long before, long now) {
        return Math.max(before, now)
                <= STEADY_FACTOR * Math.max(ClusterLoad.NOTABLE, Math.min(before, now));
    }

    /// A slow node must become twice as fast as necessary, so that it does not change to and fro.
    private boolean seemsSlow(long micros, boolean isSlow) {
        long[] known =
                reports.values().stream()
                        .mapToLong(report -> report.load().forceMicros())
                        .filter(one -> one > 0)
                        .sorted()
                        .toArray();
        long factor = isSlow ? SLOW_FACTOR / 2 : SLOW_FACTOR;
        return known.length > 2
                && micros >= SLOW_MICROS_MIN
                && micros >= factor * known[(known.length - 1) / 2];
    }

    /// Forgets all reports.
    void clear() {
        reports.clear();
        stored.clear();
        largest.clear();
        current = ClusterLoad.UNKNOWN;
        number++;
    }

    /// The load according to the last reports.
    ClusterLoad current() {
        return current;
    }

    /// Rises with every report.
    long number() {
        return number;
    }
}

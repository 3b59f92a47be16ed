package dev.quorate.internal.enrolment;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Measures for how long the other members have been silent, as one node observes it (rule F4).
///
/// Time counts only while the observing node runs and hears a majority of group 0's voters:
/// otherwise the silence may be its own fault. A node that is cut off misses changes of the voters,
/// so each newer view is also applied to the time before it. Not thread-safe.
public final class MemberSilence {
    /// Interval at which [#observe] is called.
    public static final long PERIOD_NANOS = 500_000_000;

    private static final long GAP_NANOS_MAX = 4 * PERIOD_NANOS;

    private final Map<NodeId, Long> silentSinceNanos = new TreeMap<>();
    private final Map<NodeId, Long> heardSinceNanos = new TreeMap<>();
    private long observedNanos;

    /// Records which members answer now.
    ///
    /// @param isHeard true also for the observing node
    public void observe(MetadataView view, Predicate<NodeId> isHeard, long nowNanos) {
        if (nowNanos - observedNanos > GAP_NANOS_MAX) {
            silentSinceNanos.clear();
        }
        observedNanos = nowNanos;
        heardSinceNanos.keySet().removeIf(node -> view.topology().node(node) == null);
        silentSinceNanos.keySet().removeIf(node -> view.topology().node(node) == null);
        for (NodeInfo node : view.topology().nodes()) {
            if (isHeard.test(node.id())) {
                heardSinceNanos.putIfAbsent(node.id(), nowNanos);
                silentSinceNanos.remove(node.id());
            } else {
                heardSinceNanos.remove(node.id());
                silentSinceNanos.putIfAbsent(node.id(), nowNanos);
            }
        }
        silentSinceNanos.replaceAll((node, _) -> nowNanos - silentNanos(view, node));
    }

    /// The members that did not answer at the last observation, or have joined since.
    List<NodeId> silent(MetadataView view) {
        return view.topology().nodes().stream()
                .map(NodeInfo::id)
                .filter(node -> !heardSinceNanos.containsKey(node))
                .toList();
    }

    /// For how long a member had been silent at the last observation.
    long silentNanos(MetadataView view, NodeId node) {
        return Math.min(elapsedNanos(silentSinceNanos, node), connectedNanos(view));
    }

    /// For how long a majority of the view's voters had answered without interruption.
    private long connectedNanos(MetadataView view) {
        GroupInfo zero = view.routing().group(GroupId.METADATA);
        if (zero == null || zero.voters().isEmpty()) {
            return 0;
        }
        long[] heardNanos =
                zero.voters().stream()
                        .mapToLong(voter -> elapsedNanos(heardSinceNanos, voter.node()))
                        .sorted()
                        .toArray();
        return heardNanos[(heardNanos.length - 1) / 2];
    }

    private long elapsedNanos(Map<NodeId, Long> sinceNanos, NodeId node) {
        return observedNanos - sinceNanos.getOrDefault(node, observedNanos);
    }

    static boolean hearsMajority(MetadataView view, Predicate<NodeId> isHeard) {
        GroupInfo zero = view.routing().group(GroupId.METADATA);
        return zero != null
                && 2 * zero.voters().stream().filter(one -> isHeard.test(one.node())).count()
                        > zero.voters().size();
    }
}

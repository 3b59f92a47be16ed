package dev.quorate.enrolment;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Measures for how long the other members have been silent, as one node observes it (rule F4).
///
/// Time counts only while the observing node runs and hears a majority of group 0's voters:
/// otherwise the silence may be its own fault. Not thread-safe.
public final class MemberSilence {
    /// Interval at which [#observe] is called.
    public static final long PERIOD_NANOS = 500_000_000;

    private static final long GAP_NANOS_MAX = 4 * PERIOD_NANOS;

    private final Map<NodeId, Long> silentSinceNanos = new TreeMap<>();
    private final Set<NodeId> heard = new TreeSet<>();
    private long observedNanos;

    /// Records which members answer now.
    ///
    /// @param isHeard true also for the observing node
    public void observe(MetadataView view, Predicate<NodeId> isHeard, long nowNanos) {
        if (nowNanos - observedNanos > GAP_NANOS_MAX || !hearsMajority(view, isHeard)) {
            silentSinceNanos.clear();
        }
        observedNanos = nowNanos;
        heard.clear();
        silentSinceNanos.keySet().removeIf(node -> view.topology().node(node) == null);
        for (NodeInfo node : view.topology().nodes()) {
            if (isHeard.test(node.id())) {
                heard.add(node.id());
                silentSinceNanos.remove(node.id());
            } else {
                silentSinceNanos.putIfAbsent(node.id(), nowNanos);
            }
        }
    }

    /// The members that did not answer at the last observation, or have joined since.
    List<NodeId> silent(MetadataView view) {
        return view.topology().nodes().stream()
                .map(NodeInfo::id)
                .filter(node -> !heard.contains(node))
                .toList();
    }

    /// For how long a member had been silent at the last observation.
    long silentNanos(NodeId node) {
        return observedNanos - silentSinceNanos.getOrDefault(node, observedNanos);
    }

    static boolean hearsMajority(MetadataView view, Predicate<NodeId> isHeard) {
        GroupInfo zero = view.routing().group(GroupId.METADATA);
        return zero != null
                && 2 * zero.voters().stream().filter(one -> isHeard.test(one.node())).count()
                        > zero.voters().size();
    }
}

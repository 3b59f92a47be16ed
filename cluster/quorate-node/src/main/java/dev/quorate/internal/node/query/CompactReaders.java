package dev.quorate.internal.node.query;

import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Chooses the replicas among which a query of a compact cluster is divided, so that it has as many
/// threads as with several groups (rule G11). Used on the lane.
final class CompactReaders {
    /// A follower that is catching up would delay every query.
    private static final long AVOIDED_NANOS = 30_000_000_000L;

    private final Map<NodeId, Long> failedNanos = new HashMap<>();

    /// A node has not served its part.
    void failed(NodeId node, long nowNanos) {
        failedNanos.put(node, nowNanos);
    }

    /// Each usable replica as often as it has threads, which it is taken to have as many as this
    /// node.
    ///
    /// @param replicas the preferred one first
    List<NodeId> among(List<NodeId> replicas, ClusterView view, int threads, long nowNanos) {
        failedNanos.values().removeIf(nanos -> nowNanos - nanos >= AVOIDED_NANOS);
        List<NodeId> usable =
                replicas.stream()
                        .filter(id -> !failedNanos.containsKey(id) && isUp(id, view))
                        .toList();
        return Collections.nCopies(threads, usable).stream().flatMap(List::stream).toList();
    }

    private static boolean isUp(NodeId id, ClusterView view) {
        return id.equals(view.self())
                || view.nodes().stream()
                        .anyMatch(node ->
                                node.id().equals(id)
                                        && node.linkUp()
                                        && node.reach() == ClusterView.Reach.ALIVE);
    }
}

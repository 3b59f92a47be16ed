package dev.quorate.internal.kv.route;

import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Distinguishes a busy cluster from an outage, by the known leaders and the failure detector.
/// Thread-safe.
final class LiveLeaders {
    private record Checked(ClusterView view, boolean isComplete) {}

    private volatile @Nullable Checked last;

    /// Whether a group has a leader that is not suspected.
    static boolean has(ClusterView view, ClusterView.@Nullable Group group) {
        NodeId leader = group == null ? null : group.leader();
        ClusterView.Node node = leader == null ? null : view.node(leader);
        return node != null
                && (node.reach() == ClusterView.Reach.ALIVE
                        || node.reach() == ClusterView.Reach.UNKNOWN);
    }

    /// Whether all groups with keys have such a leader. Only then is it worth waiting for a lock,
    /// because the transaction that holds it may need any group in order to finish.
    @SuppressWarnings("ReferenceEquality") // views are immutable, and costly to compare
    boolean areComplete(ClusterView view) {
        Checked known = last;
        if (known == null || known.view() != view) {
            known = new Checked(view, check(view));
            last = known;
        }
        return known.isComplete();
    }

    private static boolean check(ClusterView view) {
        return view.groups().stream()
                .allMatch(group -> has(view, group) || !view.groupOfVShard().contains(group.id()));
    }
}

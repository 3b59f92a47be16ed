package dev.quorate.internal.node.supervision;

import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import java.util.HashSet;
import java.util.Set;

/// Tells when the groups that a stopping node has led have other leaders. Until then the node must
/// not stop, since its vote may decide their elections.
public final class HandedOver {
    private final Set<GroupId> led = new HashSet<>();

    /// Whether no group that another node could lead waits for a new leader.
    ///
    /// @param view the latest one; the first one should be from before the hand-over
    public boolean isComplete(ClusterView view) {
        boolean isComplete = true;
        for (ClusterView.Group group : view.groups()) {
            if (view.self().equals(group.leader())) {
                led.add(group.id());
            }
            boolean waits = group.leader() == null || view.self().equals(group.leader());
            if (waits && led.contains(group.id()) && hasSuccessor(view, group)) {
                isComplete = false;
            }
        }
        return isComplete;
    }

    private static boolean hasSuccessor(ClusterView view, ClusterView.Group group) {
        return group.replicas().stream()
                .filter(node -> !node.equals(view.self()))
                .map(view::node)
                .anyMatch(node -> node != null && node.linkUp());
    }
}

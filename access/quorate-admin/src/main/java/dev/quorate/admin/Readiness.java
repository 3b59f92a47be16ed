package dev.quorate.admin;

import dev.quorate.internal.admin.ClientListener;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Whether a node should receive requests, and what is wrong with it.
///
/// Groups without a leader do not make a node unready as long as others have one: every node sees
/// the same, so a load balancer would stop using all of them because of one group.
///
/// @param cause why it is not ready, or is degraded; null if there is no problem
record Readiness(boolean ready, @Nullable String cause) {
    private static final int NAMED_MAX = 8;

    static Readiness of(ClusterView view, Lifecycle lifecycle, ClientListener.State listener) {
        return switch (lifecycle) {
            case Lifecycle.Ready _ -> serving(view, null, listener);
            case Lifecycle.Degraded(String why) -> serving(view, why, listener);
            // one of its groups cannot be served, but the listener opens for the others
            case Lifecycle.Starting _,
                    Lifecycle.Restarting _,
                    Lifecycle.Bootstrapping _,
                    Lifecycle.Joining _ ->
                    listener == ClientListener.State.OPEN
                            ? serving(view, lifecycle.describe(), listener)
                            : new Readiness(false, lifecycle.describe());
            case Lifecycle.Draining _,
                    Lifecycle.Stopping _,
                    Lifecycle.Stopped _,
                    Lifecycle.Removed _,
                    Lifecycle.Failed _ ->
                    new Readiness(false, lifecycle.describe());
        };
    }

    /// @param trouble why the node is degraded; null if it is not
    private static Readiness serving(
            ClusterView view, @Nullable String trouble, ClientListener.State listener) {
        if (listener == ClientListener.State.STARTING) {
            return new Readiness(false, "the Redis listener is starting");
        }
        if (view.groupOfVShard().isEmpty()) {
            return new Readiness(false, "this node has not loaded its cluster's routing yet");
        }
        List<ClusterView.Group> used = view.groupsInUse();
        List<GroupId> leaderless =
                used.stream()
                        .filter(group -> group.leader() == null)
                        .map(ClusterView.Group::id)
                        .toList();
        boolean reachesOne =
                used.stream()
                        .anyMatch(group ->
                                group.leader() != null && !group.id().equals(GroupId.METADATA));
        return new Readiness(reachesOne, leaderless.isEmpty() ? trouble : describe(leaderless));
    }

    private static String describe(List<GroupId> leaderless) {
        String named =
                leaderless.stream()
                        .limit(NAMED_MAX)
                        .map(group -> Long.toString(group.value()))
                        .collect(Collectors.joining(", "));
        return leaderless.size()
                + (leaderless.size() == 1 ? " group has" : " groups have")
                + " no known leader: "
                + named
                + (leaderless.size() > NAMED_MAX ? ", …" : "");
    }
}

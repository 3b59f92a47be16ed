package dev.quorate.internal.node.runtime;

import dev.quorate.internal.node.ClosedStates;
import dev.quorate.node.ClusterView;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.GroupId;
import java.util.ServiceLoader;
import java.util.function.Function;

/// Decides when a restarted node may serve (rule S14). It is a service, because the code of
/// archives builds on the node.
public interface StartCheck {
    /// The parts of a node that the check uses.
    record Node(
            ClusterView view,
            RequestGateway gateway,
            MetadataPort zero,
            ClosedStates closedStates,
            Function<GroupId, ReplicatedGroup> groups) {}

    /// The check of real nodes.
    static StartCheck load() {
        return ServiceLoader.load(StartCheck.class, StartCheck.class.getClassLoader())
                .findFirst()
                .orElseGet(WithoutArchives::new);
    }

    /// Shuts the node now, and checks in the background.
    ///
    /// @param passed runs when the node may serve, or its cluster is closed
    void start(Node node, Runnable passed);
}

package dev.quorate.internal.node.directory;

import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;

/// How a node starts, decided from its directory.
public sealed interface StartDecision {
    /// The cluster.
    ClusterId cluster();

    /// The node's id in the cluster.
    NodeId self();

    /// Restarts with existing data.
    record Restart(MembershipFile catalog) implements StartDecision {
        @Override
        public ClusterId cluster() {
            return catalog.cluster();
        }

        @Override
        public NodeId self() {
            return catalog.self();
        }
    }

    /// Starts for the first time in an existing cluster.
    record Join(MembershipFile catalog) implements StartDecision {
        @Override
        public ClusterId cluster() {
            return catalog.cluster();
        }

        @Override
        public NodeId self() {
            return catalog.self();
        }
    }

    /// Founds the cluster together with the other founders.
    record Found(FoundingTicket ticket) implements StartDecision {
        @Override
        public ClusterId cluster() {
            return ticket.cluster();
        }

        @Override
        public NodeId self() {
            return ticket.self();
        }
    }
}

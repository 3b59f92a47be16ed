package dev.quorate.metadata;

import dev.quorate.types.NodeId;
import java.util.SortedMap;

/// A change of the cluster's nodes or of their state; [dev.quorate.internal.metadata.NodeEdge]
/// lists the allowed state transitions.
public sealed interface TopologyChange extends MetadataEntry {
    /// The node that changes.
    NodeId node();

    /// Adds a node. An existing node is left unchanged.
    ///
    /// @param info in state joining or learner; other states are rejected
    record Join(NodeInfo info, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public Join(NodeInfo info) {
            this(info, UnknownFields.NONE);
        }

        @Override
        public NodeId node() {
            return info.id();
        }
    }

    /// Replaces the addresses, labels and wire range of an existing node after a restart. Its state
    /// and its pinned key stay.
    ///
    /// @param info with a higher incarnation than the recorded one; its state is ignored
    record Rejoin(NodeInfo info, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public Rejoin(NodeInfo info) {
            this(info, UnknownFields.NONE);
        }

        @Override
        public NodeId node() {
            return info.id();
        }
    }

    /// Replaces a running node's addresses, all at once.
    ///
    /// @param incarnation the node's current incarnation; changes of an older one are refused
    record ChangeAddresses(
            NodeId node,
            long incarnation,
            String linksAddress,
            String clientAddress,
            SortedMap<String, String> addresses,
            UnknownFields unknown)
            implements TopologyChange {
        public ChangeAddresses {
            GroupInfo.requireNotNegative("incarnation", incarnation);
            NodeInfo.requireShort(node, linksAddress);
            NodeInfo.requireShort(node, clientAddress);
            addresses = NodeInfo.sorted(node, addresses);
        }

        /// Creates an entry without unknown fields.
        public ChangeAddresses(
                NodeId node,
                long incarnation,
                String linksAddress,
                String clientAddress,
                SortedMap<String, String> addresses) {
            this(node, incarnation, linksAddress, clientAddress, addresses, UnknownFields.NONE);
        }
    }

    /// Replaces a node's labels, by which placement distinguishes zones and racks.
    record ChangeLabels(NodeId node, SortedMap<String, String> labels, UnknownFields unknown)
            implements TopologyChange {
        public ChangeLabels {
            labels = NodeInfo.sorted(node, labels);
        }

        /// Creates an entry without unknown fields.
        public ChangeLabels(NodeId node, SortedMap<String, String> labels) {
            this(node, labels, UnknownFields.NONE);
        }
    }

    /// The joining node starts to receive data: Joining to Learner.
    record StartLearning(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public StartLearning(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }

    /// The node has caught up and becomes a full member: Learner to Active.
    record PromoteToVoter(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public PromoteToVoter(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }

    /// Starts to move all replicas away from the node: Active to Draining; also for a node whose
    /// join is abandoned.
    record StartDecommission(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public StartDecommission(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }

    /// Keeps the node: Draining to Active.
    record CancelDecommission(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public CancelDecommission(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }

    /// The node has no replicas any more: Draining to Decommissioned.
    record FinishDecommission(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public FinishDecommission(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }

    /// Removes a decommissioned node, or one whose join was abandoned. Its id is never reused.
    record Leave(NodeId node, UnknownFields unknown) implements TopologyChange {
        /// Creates an entry without unknown fields.
        public Leave(NodeId node) {
            this(node, UnknownFields.NONE);
        }
    }
}

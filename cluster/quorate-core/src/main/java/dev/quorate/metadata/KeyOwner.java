package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// The owner of a key according to group 0. Links check it for every certificate.
public sealed interface KeyOwner {
    /// The pinned or staged key of a node of the cluster.
    record Member(NodeId node) implements KeyOwner {}

    /// The key of a node that has presented a join token but is not part of the cluster yet.
    record Arriving(NodeId node, Bytes tokenHash) implements KeyOwner {}

    /// A revoked key, which must be refused.
    record Revoked(String reason) implements KeyOwner {}

    /// A key that belongs to no node.
    record Unknown() implements KeyOwner {}
}

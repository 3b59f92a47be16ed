package dev.quorate.internal.transport;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Public keys of nodes. Peers that present another key are refused.
///
/// Called on transport threads at every handshake and at every [Links#peers]; must not block.
@FunctionalInterface
public interface Pins {
    /// The SHA-256 of the node's public key (its SubjectPublicKeyInfo in DER), or null if the node
    /// is unknown, removed or revoked.
    @Nullable Bytes pinOf(NodeId node);

    /// The hash of a second key that the node may present, while it rotates its key; otherwise
    /// null.
    default @Nullable Bytes stagedPinOf(NodeId node) {
        return null;
    }

    /// The latest boot epoch of a node that group 0 has recorded; 0 for none.
    default long bootEpochOf(NodeId node) {
        return 0;
    }

    /// The cluster version in use, as far as this node has applied group 0; 0 if it has not.
    default int clusterVersion() {
        return 0;
    }

    /// Reason for which the node with this key was permanently removed from the cluster; null if
    /// that is not known. The node receives the reason and stops trying to connect.
    default @Nullable String whyGone(NodeId node, Bytes spkiSha256) {
        return null;
    }
}

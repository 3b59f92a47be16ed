package dev.quorate.node.coordination;

import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.types.NodeId;

/// The leader of an election.
///
/// @param value what the candidate has given for itself
/// @param node the candidate; for a client with a session, the node through which it stood
/// @param token its fencing token ([Candidate#token])
public record Leader(String value, NodeId node, long token) {
    static Leader of(QueuedClaim claim) {
        return new Leader(claim.value().toUtf8(), claim.node(), claim.token());
    }
}

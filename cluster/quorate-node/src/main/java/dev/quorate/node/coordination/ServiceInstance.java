package dev.quorate.node.coordination;

import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.types.NodeId;

/// An announced instance of a service.
///
/// @param instance as it was announced
/// @param node that has announced it, or through which a client has
public record ServiceInstance(String instance, NodeId node) {
    static ServiceInstance of(QueuedClaim claim) {
        return new ServiceInstance(claim.value().toUtf8(), claim.node());
    }
}

package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.types.NodeId;

/// A write was not applied, because it would enlarge a service that has used up its memory budget
/// on some node. Reads, and writes that do not enlarge the service, continue.
///
/// `writeOnce` and `transactOnce` throw an [UnknownException] instead, because an earlier call may
/// have been applied.
public final class ServiceFullException extends RejectedException {
    private static final long serialVersionUID = 1L;

    private final String service;

    /// Creates the exception for the node whose budget is used up.
    public ServiceFullException(String service, NodeId node) {
        super(
                new Outcome.Rejected(
                        Outcome.Code.OVERLOADED,
                        Outcome.Retry.LATER,
                        /* leader= */ null,
                        "service %s has used up its memory budget on %s, and the write would enlarge it: delete data, or raise the heap or services.memory"
                                .formatted(service, node)));
        this.service = service;
    }

    /// The name of the service.
    public String service() {
        return service;
    }
}

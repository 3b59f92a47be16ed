package dev.quorate.query;

import dev.quorate.types.NodeId;

/// Answers a request to one node, without reading a group: a forwarded plan, for example.
///
/// @param <Q> requests
/// @param <P> results
public non-sealed interface NodeOperation<Q, P> extends QueryFunction<Q, P> {
    /// Runs on a query thread. After lost messages it may run again.
    P run(Q request, Budget budget);

    /// Like [#run], for an operation that depends on the calling node, which the link identifies.
    default P runFor(NodeId caller, Q request, Budget budget) {
        return run(request, budget);
    }
}

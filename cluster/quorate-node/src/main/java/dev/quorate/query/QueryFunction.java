package dev.quorate.query;

import dev.quorate.service.Codec;

/// Code that every node registers, and that a request names. Requests are data: no code travels.
/// Implementations are called by many threads at once.
///
/// @param <Q> requests
/// @param <P> results
public sealed interface QueryFunction<Q, P>
        permits GatherOperation, ScanOperation, NodeOperation, Round {
    /// Identifies the function on all nodes. Names that begin with `quorate.` are reserved.
    String name();

    /// Changes with the meaning or format of requests or results. A node without this version
    /// refuses, and another replica is asked; register the old and the new one during an upgrade.
    default int version() {
        return 1;
    }

    /// The format of requests.
    Codec<Q> requests();

    /// The format of results.
    Codec<P> results();
}

package dev.quorate.query;

import dev.quorate.service.Codec;
import dev.quorate.types.VShardSet;

/// Computes a result from the rows of some vShards, and combines such results.
///
/// It runs on a query thread if the machine is [dev.quorate.api.Viewable]. Otherwise it runs on the
/// machine's lane, where it delays the writes of all the lane's groups: that suits small states
/// only.
///
/// @param <V> the views; for a machine without views, the machine or a
///   [dev.quorate.internal.views.GroupState]
/// @param <Q> requests
/// @param <P> results
public non-sealed interface GatherOperation<V, Q, P> extends QueryFunction<Q, P> {
    /// The class or interface of what it reads.
    Class<V> viewType();

    /// Reads one group.
    ///
    /// @param vshards the mask: all other rows must be ignored, before any limit or statistic. A
    ///   group also holds rows that are arriving or have left, which another group counts
    /// @throws QueryFailure to end the query with a typed error
    P run(V view, VShardSet vshards, Q request, Budget budget);

    /// Combines the results of different vShards. Must be associative and commutative; may change
    /// and return one of its arguments.
    P combine(Q request, P left, P right);

    /// The body of [#run].
    interface Reader<V, Q, P> {
        /// See [GatherOperation#run].
        P run(V view, VShardSet vshards, Q request, Budget budget);
    }

    /// The body of [#combine].
    interface Combiner<Q, P> {
        /// See [GatherOperation#combine].
        P combine(Q request, P left, P right);
    }

    /// Version 1 of an operation, from its parts.
    static <V, Q, P> GatherOperation<V, Q, P> of(
            String name,
            Class<V> viewType,
            Codec<Q> requests,
            Codec<P> results,
            Reader<V, Q, P> reader,
            Combiner<Q, P> combiner) {
        return new SimpleOperation<>(name, viewType, requests, results, reader, combiner);
    }
}

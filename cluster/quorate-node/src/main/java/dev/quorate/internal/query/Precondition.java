package dev.quorate.internal.query;

import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;

/// A check that runs while a job opens its views. If it throws a [dev.quorate.query.QueryFailure]
/// that may be retried, another replica is asked. It has no result.
///
/// @param <V> the views
/// @param <Q> requests
public record Precondition<V, Q>(
        String name, Class<V> viewType, Codec<Q> requests, Check<V, Q> check)
        implements GatherOperation<V, Q, Bytes> {
    /// Checks one view.
    public interface Check<V, Q> {
        /// Throws if the view cannot serve the job.
        void run(V view, Q request, Budget budget);
    }

    @Override
    public Codec<Bytes> results() {
        return Formats.BYTES;
    }

    @Override
    public Bytes run(V view, VShardSet vshards, Q request, Budget budget) {
        check.run(view, request, budget);
        return Bytes.EMPTY;
    }

    @Override
    public Bytes combine(Q request, Bytes left, Bytes right) {
        return left;
    }
}

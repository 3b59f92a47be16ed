package dev.quorate.query;

import dev.quorate.service.Codec;
import dev.quorate.types.VShardSet;

/// See [GatherOperation#of].
record SimpleOperation<V, Q, P>(
        String name,
        Class<V> viewType,
        Codec<Q> requests,
        Codec<P> results,
        GatherOperation.Reader<V, Q, P> reader,
        GatherOperation.Combiner<Q, P> combiner)
        implements GatherOperation<V, Q, P> {
    @Override
    public P run(V view, VShardSet vshards, Q request, Budget budget) {
        return reader.run(view, vshards, request, budget);
    }

    @Override
    public P combine(Q request, P left, P right) {
        return combiner.combine(request, left, right);
    }
}

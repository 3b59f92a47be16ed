package dev.quorate.query;

import dev.quorate.service.Codec;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/// See [Round#of].
record SimpleRound<Q, P>(
        String name,
        Codec<Q> requests,
        Codec<P> results,
        BiFunction<Partition, Q, P> body,
        BinaryOperator<P> combiner)
        implements Round<Q, P> {
    @Override
    public P run(Partition here, Q request) {
        return body.apply(here, request);
    }

    @Override
    public P combine(Q request, P left, P right) {
        return combiner.apply(left, right);
    }
}

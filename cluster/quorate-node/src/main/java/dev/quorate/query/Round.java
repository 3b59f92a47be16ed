package dev.quorate.query;

import dev.quorate.service.Codec;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/// One step of a job, which runs once in each of its partitions. It reads the job's views and the
/// output of earlier rounds, and sends rows to partitions.
///
/// @param <Q> requests
/// @param <P> results, for the caller
public non-sealed interface Round<Q, P> extends QueryFunction<Q, P> {
    /// Runs on a query thread, when all inputs are complete on this node.
    P run(Partition here, Q request);

    /// Combines the results of different partitions. Must be associative and commutative.
    P combine(Q request, P left, P right);

    /// Version 1 of a round, from its parts.
    static <Q, P> Round<Q, P> of(
            String name,
            Codec<Q> requests,
            Codec<P> results,
            BiFunction<Partition, Q, P> body,
            BinaryOperator<P> combiner) {
        return new SimpleRound<>(name, requests, results, body, combiner);
    }
}

package dev.quorate.query;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// What a [Round] reads and writes in one partition of a job. Valid until the round returns.
public interface Partition {
    /// This partition, from 0.
    int index();

    /// The number of partitions, which is fixed for the job.
    int count();

    /// The limits of this round; its reservations end with it.
    Budget budget();

    /// The budget for [#state]; its reservations end with the job.
    Budget jobBudget();

    /// Visits this partition's views, each with its mask. All partitions together have every vShard
    /// once.
    <V> void forEachView(Class<V> type, BiConsumer<V, VShardSet> visitor);

    /// The rows for this partition in one of the round's inputs, in no order. May be read again.
    Iterable<Bytes> input(int position);

    /// Adds a row to the round's output.
    void send(int partition, Bytes row);

    /// The partition of a key.
    default int partitionOf(Bytes key) {
        return (int) Long.remainderUnsigned(Hash64.of(key), count());
    }

    /// This partition's object of a class, which later rounds get again.
    <S> S state(Class<S> type, Supplier<S> create);
}

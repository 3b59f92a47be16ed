package dev.quorate.internal.node.transaction;

import dev.quorate.node.Shards;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Runs transactions with this node as their coordinator. Thread-safe.
public interface TransactionRunner {
    /// Implemented by the [Shards] of a node.
    interface Source {
        /// The node's runner.
        TransactionRunner transactions();
    }

    /// The runner of the node that these shards belong to; null if they are not a node's.
    static @Nullable TransactionRunner of(Shards shards) {
        return shards instanceof Source source ? source.transactions() : null;
    }

    /// Runs a job. Concurrent jobs have no order.
    ///
    /// @return completes on the reactor thread, so dependent code must not block. It has the body's
    ///   result or exception once that is confirmed (rule R31); or it fails with a
    ///   `RejectedException` if nothing was written, and an `UnknownException` if that is not
    ///   known. The code is `UNSUPPORTED` for machines without transactions, and `INVALID` for more
    ///   than 64 MiB of writes. Cancelling it withdraws a job that still waits
    <W extends Workspace, R extends @Nullable Object> CompletableFuture<R> run(
            TransactionJob<W, R> job);

    /// Counts a transaction that has committed without a job, for the metrics.
    default void committedAsEffect() {}
}

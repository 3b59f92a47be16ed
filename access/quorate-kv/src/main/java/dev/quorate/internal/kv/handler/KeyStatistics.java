package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.Scheduler;
import java.util.concurrent.CompletableFuture;

/// The key counts of `INFO`, which clients send when they connect. They wait for no lock, and only
/// briefly for a group that is busy or down. Thread-safe.
final class KeyStatistics {
    /// Time for the exact count, which includes the transactions that are just being committed.
    private static final long EXACT_NANOS = 100_000_000;

    /// Time after which the previous counts are repeated.
    private static final long FRESH_NANOS = 1_500_000_000;

    private final KeyspaceCommands keyspace;
    private final Scheduler scheduler;
    private volatile DatabaseSizes last = DatabaseSizes.NONE;

    KeyStatistics(KeyspaceCommands keyspace, Scheduler scheduler) {
        this.keyspace = keyspace;
        this.scheduler = scheduler;
    }

    /// The result of the latest count that has succeeded.
    DatabaseSizes last() {
        return last;
    }

    /// Counts the keys. The future never fails.
    CompletableFuture<DatabaseSizes> count() {
        CompletableFuture<DatabaseSizes> result = new CompletableFuture<>();
        CompletableFuture<Reply> exact = keyspace.sizes(/* withExpiring= */ true);
        var _ = exact.thenAccept(reply -> counted(reply, result));
        scheduler.after(
                EXACT_NANOS,
                () -> {
                    if (!result.isDone()) {
                        countBesideLocks(result);
                        scheduler.after(FRESH_NANOS - EXACT_NANOS, () -> result.complete(last));
                    }
                });
        return result.whenComplete((_, _) -> exact.cancel(false));
    }

    private void countBesideLocks(CompletableFuture<DatabaseSizes> result) {
        var _ =
                keyspace.sizesBesideLocks()
                        .thenAccept(reply -> {
                            counted(reply, result);
                            if (!result.isDone() && ShardRoute.isTemporary(reply)) {
                                scheduler.after(EXACT_NANOS, () -> countBesideLocks(result));
                            }
                        });
    }

    private void counted(Reply reply, CompletableFuture<DatabaseSizes> result) {
        DatabaseSizes sizes = DatabaseSizes.of(reply);
        if (sizes != null) {
            last = sizes;
            result.complete(sizes);
        }
    }
}

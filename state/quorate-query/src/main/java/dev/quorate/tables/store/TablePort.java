package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// What the clients of tables need of a node; the simulator has its own implementation.
interface TablePort {
    /// The time limit of one command or read of declarations.
    Duration DEADLINE = Duration.ofSeconds(30);

    Scheduler scheduler();

    /// The vShards that may have rows.
    VShardSet vshards();

    CompletableFuture<Outcome> submit(VShardId vshard, Bytes command);

    /// Reads all of [#vshards] linearizably, or throws a [dev.quorate.node.RejectedException].
    <Q, P> P gather(GatherOperation<TableView, Q, P> operation, Q request, Duration deadline);

    /// Waits until the acknowledged rows are indexed, and returns how long that took, in
    /// nanoseconds.
    default long awaitIndexed() {
        return 0;
    }

    static TablePort of(Quorate node) {
        Session session = node.shards().session();
        return new TablePort() {
            @Override
            public long awaitIndexed() {
                return IndexingBacklog.await(node);
            }

            @Override
            public Scheduler scheduler() {
                return node.internal().scheduler();
            }

            @Override
            public VShardSet vshards() {
                return VShardSet.ALL;
            }

            @Override
            public CompletableFuture<Outcome> submit(VShardId vshard, Bytes command) {
                return session.submit(vshard, command, DEADLINE);
            }

            @Override
            public <Q, P> P gather(
                    GatherOperation<TableView, Q, P> operation, Q request, Duration deadline) {
                return node.queries().within(deadline).gather(operation, request);
            }
        };
    }
}

package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Queries;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The cluster, as the dispatchers of one node see it. Thread-safe.
final class OutboxPort {
    private static final long RETRY_NANOS = 300_000_000;

    final ServedCluster cluster;
    final ClientNode node;
    final GroupZero zero;
    final NodeHandlers shared;
    final Handlers handlers;
    private volatile boolean isClosed;

    OutboxPort(ServedCluster cluster, ClientNode node, GroupZero zero, NodeHandlers shared) {
        this.cluster = cluster;
        this.node = node;
        this.zero = zero;
        this.shared = shared;
        handlers = shared.reportingTo(node::code);
    }

    void close() {
        isClosed = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /// Tickets wait while this node does not lead their group: its leader has its own.
    boolean leads(GroupId id) {
        ClusterView.Group group = cluster.view().group(id);
        return group != null && node.id().equals(group.leader());
    }

    /// Runs the application's code, which may never return, on a thread of its own.
    void runAlone(Runnable code) {
        shared.detached().threads.execute(code);
    }

    /// Sends a request once.
    CompletableFuture<Outcome> submit(EntityRequest.Outbox request) {
        return submit(request, EntityRequest.Caller.UNNAMED);
    }

    CompletableFuture<Outcome> submit(EntityRequest request, EntityRequest.Caller caller) {
        return cluster.shards()
                .submit(
                        KeySlot.vshardOfSlot(request.slot()),
                        request.encode(caller),
                        Shards.DEFAULT_DEADLINE,
                        Reach.FORWARD);
    }

    /// Makes a change to the row of a ticket, or its fallback, until one is applied or the node
    /// closes.
    ///
    /// @param done learns whether the row was as the change expected
    void apply(Ticket ticket, OutboxChange change, Consumer<Boolean> done) {
        var _ =
                submit(change.requestFor(ticket.name(), ticket.head().timerMicros()))
                        .whenComplete((outcome, thrown) -> {
                            String failure =
                                    thrown != null ? thrown.toString() : failureOf(outcome);
                            if (failure.isEmpty()) {
                                done.accept(hasChanged(outcome));
                            } else if (change.fallback() != null) {
                                apply(ticket, change.fallback().apply(failure), done);
                            } else if (isClosed) {
                                done.accept(false);
                            } else {
                                node.scheduler()
                                        .after(RETRY_NANOS, () -> apply(ticket, change, done));
                            }
                        });
    }

    /// The reply to a change of an outbox.
    ///
    /// @throws RuntimeException if it was not applied, or has failed
    static boolean hasChanged(Outcome outcome) {
        return switch (EntityResult.decode(Outcomes.applied(outcome).result())) {
            case EntityResult.Value(Bytes reply) -> Boolean.parseBoolean(reply.toUtf8());
            case EntityResult.Failed(EntityException cause) -> throw cause;
            case EntityResult.Refused _, EntityResult.Unsupported _ ->
                    throw new IllegalStateException("no result of a change of an outbox");
        };
    }

    Queries queries() {
        return Objects.requireNonNull(cluster.queries());
    }

    private static String failureOf(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Rejected rejected -> rejected.sentence();
            case Outcome.Unknown unknown -> unknown.sentence();
            case Outcome.Applied applied ->
                    switch (EntityResult.decode(applied.result())) {
                        case EntityResult.Value _ -> "";
                        case EntityResult.Failed(EntityException cause) ->
                                String.valueOf(cause.getMessage());
                        case EntityResult.Refused _, EntityResult.Unsupported _ -> "it was refused";
                    };
        };
    }
}

package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.wire.Deferral;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.node.Cluster;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Shards;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The cluster, as the dispatchers of one node see it. Thread-safe.
final class OutboxPort {
    private static final long RETRY_NANOS = 300_000_000;

    final Cluster cluster;
    final ClientNode node;
    final GroupZero zero;
    final NodeHandlers shared;
    final Handlers handlers;
    private volatile boolean isClosed;

    OutboxPort(Cluster cluster, ClientNode node, GroupZero zero, NodeHandlers shared) {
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
        return cluster.shards()
                .submit(
                        KeySlot.vshardOfSlot(request.slot()),
                        request.encode(),
                        Shards.DEFAULT_DEADLINE,
                        Reach.FORWARD);
    }

    /// Sends a request about a ticket's row once.
    ///
    /// @return why it may not be applied; empty if it is
    CompletableFuture<String> attempt(Ticket ticket, Action action, Bytes content) {
        EntityName owner = ticket.name().owner();
        // the result of any attempt counts, but only the first failure
        long dueMicros =
                switch (action) {
                    case FAIL, PARK, DEFER -> ticket.head().timerMicros();
                    case FINISH, STORE, REFUSE, RETRY, DROP -> 0;
                };
        return submit(
                        new EntityRequest.Outbox(
                                owner.type(),
                                owner.name().toUtf8(),
                                OutboxLayout.idOf(ticket.name()),
                                action,
                                dueMicros,
                                content))
                .handle((outcome, failure) ->
                        failure != null ? failure.toString() : failureOf(outcome));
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

    /// Repeats a request that runs no handler until it is applied, or the node closes.
    CompletableFuture<Void> insist(Ticket ticket, Action action, Bytes content) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        insist(() -> attempt(ticket, action, content), done);
        return done;
    }

    private void insist(Supplier<CompletableFuture<String>> attempt, CompletableFuture<Void> done) {
        var _ =
                attempt.get()
                        .thenAccept(failure -> {
                            if (failure.isEmpty() || isClosed) {
                                done.complete(null);
                            } else {
                                node.scheduler().after(RETRY_NANOS, () -> insist(attempt, done));
                            }
                        });
    }

    /// Records a failed attempt that no handler has caused.
    CompletableFuture<Void> defer(Ticket ticket, Deferral deferral) {
        return insist(ticket, Action.DEFER, deferral.encode());
    }

    /// Records a failed attempt.
    CompletableFuture<Void> fail(Ticket ticket, String cause) {
        return insist(ticket, Action.FAIL, Bytes.utf8(Handlers.shortened(cause)));
    }
}

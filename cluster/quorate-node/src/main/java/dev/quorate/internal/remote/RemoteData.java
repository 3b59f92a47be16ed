package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.PositionedRead;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.internal.session.Acknowledgement;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.Hash64;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.Watch;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entities, services and procedures of a node, for clients; see [RemoteCalls]. Each public
/// method with a future is one command of `docs/reference/client-commands.md`. Thread-safe.
public final class RemoteData {
    /// The messages of one batch.
    public static final int BATCH_MAX = 1_000;

    /// Access rules use these as the first part of other keys (rule C5).
    private static final List<String> RESERVED = List.of("call", "lock", "sequence");

    private final ServedCluster cluster;
    private final ClientNode node;
    private final RemoteParts.Attempts attempts;
    private final @Nullable BudgetGate budget;
    private final LongSupplier logMicros;
    private final RemoteTransactions transactions;
    private final ResultShares shares;
    private final Map<String, RemoteTarget> targets = new ConcurrentHashMap<>();

    /// The changes of a key up to a position.
    public record Changes(Watch.Position position, List<RemoteEvent> events) {}

    /// The reply of a procedure.
    ///
    /// @param key whose leader should have got the call; empty if a client should keep to one node
    public record Called(Bytes reply, String key) {}

    RemoteData(RemoteParts parts) {
        cluster = parts.cluster();
        node = parts.node();
        attempts = parts.attempts();
        budget = parts.budget();
        logMicros = parts.zero()::nowMicros;
        shares = new ResultShares(attempts.limits(), parts.zero()::view, logMicros);
        transactions = new RemoteTransactions(node, parts.procedures(), parts.owner(), shares);
    }

    /// `Q.WRITE`.
    ///
    /// @param idempotencyKey null if the client has none
    public CompletableFuture<Bytes> write(
            RemoteMessage message,
            WriteId id,
            @Nullable IdempotencyKey idempotencyKey,
            Duration limit) {
        return guarded(() -> {
            VShardId vshard = ServiceRequests.vshardOf(message.key());
            RemoteTarget target = targetOf(message.type());
            SessionKey shared =
                    idempotencyKey == null
                            ? null
                            : target.keyOf(message, idempotencyKey, logMicros.getAsLong());
            SessionKey key = Objects.requireNonNullElse(shared, checked(id).sessionKey(vshard));
            return target.write(
                    message,
                    id.caller(),
                    idempotencyKey,
                    limit,
                    (entry, left) -> send(id.sender(), key, entry, left));
        });
    }

    private CompletableFuture<Outcome> send(
            String sender, SessionKey key, Bytes entry, Duration limit) {
        ResultShares.Ticket ticket;
        try {
            ticket = shares.admit(sender, key);
        } catch (RemoteError full) {
            return CompletableFuture.completedFuture(
                    new Outcome.Rejected(
                            Outcome.Code.OVERLOADED,
                            Outcome.Retry.LATER,
                            /* leader= */ null,
                            String.valueOf(full.getMessage())));
        }
        CompletableFuture<Outcome> sent =
                attempts.send(key, new VShardId(key.vShard()), entry, limit);
        return GivingUp.on(
                sent,
                sent.whenComplete((outcome, _) -> {
                    if (outcome instanceof Outcome.Applied applied) {
                        ticket.applied(applied.result().length());
                    } else if (outcome instanceof Outcome.Rejected) {
                        ticket.rejected();
                    }
                }));
    }

    /// `Q.ACK`: frees the results of a series that this node has served, up to a write.
    ///
    /// @return the number of groups that had some
    public CompletableFuture<Integer> acknowledge(WriteId last) {
        return guarded(() -> {
            Bytes entry = new Acknowledgement(last.high(), last.low(), last.number()).encode();
            List<CompletableFuture<Void>> sent = new ArrayList<>();
            for (List<SessionKey> keys : shares.upTo(last)) {
                sent.add(
                        cluster.shards()
                                .submitOnce(
                                        new VShardId(keys.getFirst().vShard()),
                                        entry,
                                        Shards.DEFAULT_DEADLINE,
                                        Reach.FORWARD)
                                .thenAccept(outcome -> {
                                    var _ = Outcomes.applied(outcome);
                                    shares.free(last.sender(), keys);
                                }));
            }
            return CompletableFuture.allOf(sent.toArray(new CompletableFuture<?>[0]))
                    .thenApply(_ -> sent.size());
        });
    }

    /// `Q.READ`; the result is the reply's JSON.
    ///
    /// @param connection the number of the client's connection
    public CompletableFuture<PositionedRead> read(
            RemoteMessage message, long connection, Duration limit) {
        EntityRequest.Caller caller = new EntityRequest.Caller(WriteId.idOf(node.id(), connection));
        return guarded(() -> targetOf(message.type()).read(message, caller, limit));
    }

    /// `Q.BATCH`.
    public CompletableFuture<List<Bytes>> batch(
            List<RemoteMessage> messages,
            WriteId id,
            @Nullable IdempotencyKey idempotencyKey,
            boolean yields,
            String trace,
            Duration limit) {
        return guarded(() -> {
            if (messages.isEmpty() || messages.size() > BATCH_MAX) {
                throw RemoteError.malformed(
                        "a batch has 1 to %d messages, not %d"
                                .formatted(BATCH_MAX, messages.size()));
            }
            return transactions.batch(
                    messages.stream().map(RemoteMessage::key).distinct().toList(),
                    messages.stream().map(one -> targetOf(one.type()).inTransaction(one)).toList(),
                    new RemoteTransactions.Identity(
                            checked(id), idempotencyKey, () -> digestOf(messages), yields),
                    trace,
                    limit);
        });
    }

    private long digestOf(List<RemoteMessage> messages) {
        BytesWriter all = new BytesWriter();
        messages.forEach(one ->
                all.text(one.type())
                        .text(one.key())
                        .text(one.name())
                        .i64(targetOf(one.type()).digestOf(one)));
        return Hash64.of(all.finish());
    }

    /// `Q.CALL`.
    public CompletableFuture<Called> call(
            String name,
            Bytes json,
            WriteId id,
            @Nullable IdempotencyKey idempotencyKey,
            boolean yields,
            String trace,
            Duration limit) {
        return guarded(() ->
                transactions.call(name, json, checked(id), idempotencyKey, yields, trace, limit));
    }

    /// `Q.CHANGES`.
    ///
    /// @param after null to get only the present position
    public CompletableFuture<Changes> changes(
            String type, String key, Watch.@Nullable Position after, Duration limit) {
        return guarded(() -> {
            EntityChecks.requireKey(key, "the key");
            RemoteTarget target = targetOf(type);
            return after == null
                    ? locate(target, type, key, limit)
                    : new ChangePoll(cluster, target, key, after, limit).start();
        });
    }

    private CompletableFuture<Changes> locate(
            RemoteTarget target, String type, String key, Duration limit) {
        VShardId vshard = ServiceRequests.vshardOf(key);
        long epoch = cluster.shards().epochOf(vshard);
        return PositionedRead.of(
                        cluster,
                        node.versions(),
                        new RolloutGate.Need(type, 1, /* isWrite= */ false),
                        vshard,
                        target.changesQuery(
                                key, new WatchRequest(epoch, 0, epoch, /* waits= */ false)),
                        ReadLevel.LINEARIZABLE,
                        limit)
                .thenApply(read -> new Changes(read.position(), List.of()));
    }

    /// An id for a write whose client has given none.
    public WriteId newId(Duration limit, long connection) {
        return new WriteId(
                node.scheduler().randomId(),
                node.scheduler().randomId(),
                /* number= */ 0,
                logMicros.getAsLong() + limit.plus(Session.GRACE).toNanos() / 1_000,
                Long.toString(connection));
    }

    private WriteId checked(WriteId id) {
        id.requireLife(logMicros.getAsLong());
        return id;
    }

    private RemoteTarget targetOf(String type) {
        if (RESERVED.contains(type) || type.contains(":")) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_TYPE,
                    "clients cannot use a type that has a colon, or one of the names " + RESERVED);
        }
        return targets.computeIfAbsent(type, this::open);
    }

    private RemoteTarget open(String type) {
        if (!(node.machines() instanceof ServiceHost host)) {
            return new RemoteEntity(cluster, node, EntityCall.hosted(node.machines(), type));
        }
        Service<?, ?, ?> service = host.services().named(type);
        if (service == null) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_TYPE,
                    "this node hosts no service %s, only %s"
                            .formatted(type, host.services().versions().keySet()));
        }
        return serviceOf(service);
    }

    private <C, Q extends @Nullable Object, A extends @Nullable Object> RemoteTarget serviceOf(
            Service<C, Q, A> service) {
        return new RemoteService<C, Q, A>(
                new ServiceRequests<C, Q, A>(service, cluster, node.versions(), budget));
    }

    /// Turns every failure into a [RemoteError]. One that is thrown precedes any proposal.
    private <T> CompletableFuture<T> guarded(Supplier<CompletableFuture<T>> start) {
        CompletableFuture<T> started =
                node.code()
                        .call(
                                "the decoding of a client's message",
                                start,
                                failure -> CompletableFuture.failedFuture(unsent(failure)));
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ =
                started.whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(RemoteError.of(failure));
                    }
                });
        return GivingUp.on(started, result);
    }

    private static Throwable unsent(Throwable failure) {
        return failure instanceof RemoteError || failure instanceof EntityException
                ? failure
                : RemoteError.malformed(
                        "the message cannot be used: " + UserCode.describe(failure));
    }
}

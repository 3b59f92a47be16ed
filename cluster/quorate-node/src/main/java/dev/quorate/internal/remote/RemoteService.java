package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.json.ClientJson;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.PositionedRead;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.node.call.body.KeptResult;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.WatchQuery;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.Hash64;
import dev.quorate.node.Transaction;
import dev.quorate.service.Change;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceEvent;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The commands and queries of clients to one service.
final class RemoteService<C, Q extends @Nullable Object, A extends @Nullable Object>
        implements RemoteTarget {
    private final ServiceRequests<C, Q, A> requests;
    private final Service<C, Q, A> service;
    private final ClientJson<C> commands;
    private final ClientJson<Q> queries;

    /// @throws RemoteError if the service has codecs of its own
    RemoteService(ServiceRequests<C, Q, A> requests) {
        this.requests = requests;
        service = requests.service();
        commands = formatOf(service, service.commands());
        queries = formatOf(service, service.queries());
    }

    private static <T extends @Nullable Object> ClientJson<T> formatOf(
            Service<?, ?, ?> service, Codec<T> codec) {
        ClientJson<T> format = ClientJson.of(codec);
        if (format == null) {
            throw new RemoteError(
                    RemoteError.Code.INVALID,
                    "UNSUPPORTED clients can use only services of Json.service, and "
                            + service
                            + " has codecs of its own");
        }
        return format;
    }

    private <T extends @Nullable Object> T decode(ClientJson<T> format, RemoteMessage message) {
        EntityChecks.requireKey(message.key(), "the key");
        if (!format.names().contains(message.name())) {
            throw message.unknownTo(service, format.names());
        }
        return RemoteMessage.decode(format, message.name(), message.json());
    }

    @Override
    public CompletableFuture<Bytes> write(
            RemoteMessage message,
            EntityRequest.Caller caller,
            @Nullable IdempotencyKey idempotencyKey,
            Duration limit,
            BiFunction<Bytes, Duration, CompletableFuture<Outcome>> send) {

        return requests.submit(
                        message.key(), decode(commands, message), limit, send, refusal -> refusal)
                .thenApply(outcome -> replyOf(Outcomes.applied(outcome).result()));
    }

    @Override
    public SessionKey keyOf(RemoteMessage message, IdempotencyKey idempotencyKey, long nowMicros) {
        KeptResult.requireKeptInMemory(idempotencyKey.kept());
        return requests.keyOf(
                message.key(), decode(commands, message), idempotencyKey.once().key(), nowMicros);
    }

    @Override
    public long digestOf(RemoteMessage message) {
        return Hash64.of(
                message.isWrite()
                        ? service.commands().encode(decode(commands, message))
                        : service.queries().encode(decode(queries, message)));
    }

    @Override
    public CompletableFuture<PositionedRead> read(
            RemoteMessage message, EntityRequest.Caller caller, Duration limit) {
        CompletableFuture<PositionedRead> asked =
                requests.ask(
                        message.key(), decode(queries, message), ReadLevel.LINEARIZABLE, limit);
        return GivingUp.on(
                asked,
                asked.thenApply(
                        read -> new PositionedRead(replyOf(read.result()), read.position())));
    }

    private Bytes replyOf(Bytes encoded) {
        return switch (ServiceAnswer.decode(encoded)) {
            case ServiceAnswer.Value(Bytes reply) -> reply;
            case ServiceAnswer.Refused refused when refused.isFailureOf(service.name()) ->
                    throw new RemoteError(
                            RemoteError.Code.FAILED, "SERVICE_FAILED " + refused.sentence());
            case ServiceAnswer.Refused(String sentence) -> throw RemoteError.refusal(sentence);
        };
    }

    @Override
    public Function<Transaction, Bytes> inTransaction(RemoteMessage message) {
        if (!service.isTransactional()) {
            throw new RemoteError(
                    RemoteError.Code.INVALID,
                    "UNSUPPORTED a batch needs a TransactionalState, and " + service + " has none");
        }
        if (message.isWrite()) {
            C command = decode(commands, message);
            return tx -> service.answers().encode(tx.write(service, message.key(), command));
        }
        Q query = decode(queries, message);
        return tx -> service.answers().encode(tx.read(service, message.key(), query));
    }

    @Override
    public Bytes changesQuery(String key, WatchRequest request) {
        return new WatchQuery(service.name(), key, request, /* wantsEveryWake= */ true).encode();
    }

    @Override
    public @Nullable RemoteEvent eventOf(Change change) {
        return switch (ServiceEvent.of(service, change)) {
            case ServiceChange<C, A> write ->
                    new RemoteEvent(
                            RemoteEvent.Kind.WRITE,
                            write.stampMicros(),
                            EntityFormats.classOf(write.command()).getSimpleName(),
                            service.commands().encode(write.command()),
                            service.answers().encode(write.answer()));
            case ServiceEvent.Woken<C, A> woken ->
                    RemoteEvent.of(RemoteEvent.Kind.TIMER, woken.stampMicros());
            case ServiceEvent.Failed<C, A> failed ->
                    RemoteEvent.of(RemoteEvent.Kind.FAILED, failed.stampMicros());
            case ServiceEvent.Arriving<C, A> _, ServiceEvent.Left<C, A> _ -> null;
        };
    }
}

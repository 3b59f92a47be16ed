package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.ServiceAdapter;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.json.ClientJson;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.call.PositionedRead;
import dev.quorate.internal.node.call.ServiceRequests;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.Hash64;
import dev.quorate.message.Message;
import dev.quorate.message.Write;
import dev.quorate.node.Transaction;
import dev.quorate.service.Change;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The messages of clients to one entity type.
final class RemoteEntity implements RemoteTarget {
    private final ServedCluster cluster;
    private final ClientNode node;
    private final Entity<?> entity;
    private final Map<String, Declared> writes = new TreeMap<>();
    private final Map<String, Declared> reads = new TreeMap<>();

    /// Decodes the messages with one name.
    private interface Declared {
        Message<?> decode(RemoteMessage message);
    }

    RemoteEntity(ServedCluster cluster, ClientNode node, EntityType type) {
        // replies stay JSON, so no code of the application runs on the reactor
        this.cluster = cluster.completingOn(Runnable::run);
        this.node = node;
        entity = Entity.ofType(type);
        Service<?, ?, ?> service = type.adapted();
        if (service != null) {
            // its clients keep sending the service's own commands and queries
            declare(writes, service.commands(), "", ServiceAdapter.Command::new);
            declare(reads, service.queries(), "", ServiceAdapter.Query::new);
            return;
        }
        for (EntityType.Handler handler : type.handlers().values()) {
            declare(
                    handler.isWrite() ? writes : reads,
                    handler.messages().codec(),
                    handler.type().getSimpleName(),
                    message -> (Message<?>) Objects.requireNonNull(message));
            Map<String, Declared> kind = handler.isWrite() ? writes : reads;
            Optional.ofNullable(kind.get(handler.type().getSimpleName()))
                    .ifPresent(own -> kind.put(handler.name(), own));
        }
    }

    /// @param ownName has this format, even if a sealed interface of another handler permits it
    private static <T extends @Nullable Object> void declare(
            Map<String, Declared> all,
            Codec<T> codec,
            String ownName,
            Function<T, Message<?>> wrap) {
        ClientJson<T> format = ClientJson.of(codec);
        if (format == null) {
            return;
        }
        for (String name : format.names()) {
            if (name.equals(ownName) || !all.containsKey(name)) {
                all.put(name, one -> wrap.apply(RemoteMessage.decode(format, name, one.json())));
            }
        }
    }

    /// The client's rights were checked for the kind of message that it has declared.
    private Message<?> decode(RemoteMessage message) {
        Map<String, Declared> known = message.isWrite() ? writes : reads;
        Declared declared = known.get(message.name());
        if (declared == null) {
            throw message.unknownTo(entity, known.keySet());
        }
        Message<?> decoded = declared.decode(message);
        if (entity.type().handlerOf(decoded).isWrite() != message.isWrite()) {
            throw message.unknownTo(entity, known.keySet());
        }
        return decoded;
    }

    @Override
    public CompletableFuture<Bytes> write(
            RemoteMessage message,
            EntityRequest.Caller caller,
            @Nullable IdempotencyKey idempotencyKey,
            Duration limit,
            BiFunction<Bytes, Duration, CompletableFuture<Outcome>> send) {
        EntityCall<?> call =
                EntityCall.of(
                                node.machines(),
                                entity,
                                message.key(),
                                decode(message),
                                idempotencyKey == null ? null : idempotencyKey.once())
                        .traced(node.observer().carried(message.trace()));
        return node.versions()
                .<Outcome>whenActive(
                        call.need(),
                        limit,
                        left -> send.apply(call.request().encode(caller), left),
                        refusal -> refusal)
                .thenApply(outcome -> replyOf(Outcomes.applied(outcome).result()));
    }

    @Override
    public @Nullable SessionKey keyOf(
            RemoteMessage message, IdempotencyKey idempotencyKey, long nowMicros) {
        return null;
    }

    @Override
    public long digestOf(RemoteMessage message) {
        Message<?> decoded = decode(message);
        StoredType format = entity.type().handlerOf(decoded).messages();
        return Hash64.of(format.sorted(format.encode(decoded)));
    }

    @Override
    public CompletableFuture<PositionedRead> read(
            RemoteMessage message, EntityRequest.Caller caller, Duration limit) {
        EntityCall<?> call =
                EntityCall.of(node.machines(), entity, message.key(), decode(message), null)
                        .traced(node.observer().carried(message.trace()));
        CompletableFuture<PositionedRead> asked =
                PositionedRead.of(
                        cluster,
                        node.versions(),
                        call.need(),
                        ServiceRequests.vshardOf(message.key()),
                        call.request().encode(caller),
                        ReadLevel.LINEARIZABLE,
                        limit);
        return GivingUp.on(
                asked,
                asked.thenApply(
                        read -> new PositionedRead(replyOf(read.result()), read.position())));
    }

    private Bytes replyOf(Bytes encoded) {
        return switch (EntityResult.decode(encoded)) {
            case EntityResult.Value(Bytes reply) -> reply;
            case EntityResult.Refused refused -> throw RemoteError.of(refused);
            case EntityResult.Failed(EntityException cause) ->
                    throw new RemoteError(
                            RemoteError.Code.FAILED, cause.kind() + " " + cause.getMessage());
            case EntityResult.Unsupported(String sentence) ->
                    throw new RemoteError(RemoteError.Code.TRYAGAIN, sentence);
        };
    }

    @Override
    public Function<Transaction, Bytes> inTransaction(RemoteMessage message) {
        Message<?> decoded = decode(message);
        StoredType replies = entity.type().handlerOf(decoded).replies();
        return transaction -> replies.encode(transaction.ask(entity, message.key(), decoded));
    }

    @Override
    public Bytes changesQuery(String key, WatchRequest request) {
        return new EntityRequest.Follow(entity.name(), key, request).encode();
    }

    @Override
    public @Nullable RemoteEvent eventOf(Change change) {
        return switch (EventContent.decode(entity.type(), change.content())) {
            case null -> null;
            case EntityEvent.TimerFired(Instant time) ->
                    RemoteEvent.of(RemoteEvent.Kind.TIMER, LogTime.micros(time));
            case EntityEvent.Written(Instant time, Write<?> message, var reply) -> {
                EntityType.Handler handler = entity.type().handlerOf(message);
                Object content =
                        message instanceof ServiceAdapter.Command<?, ?> adapted
                                ? adapted.command()
                                : message;
                yield new RemoteEvent(
                        RemoteEvent.Kind.WRITE,
                        LogTime.micros(time),
                        EntityFormats.classOf(content).getSimpleName(),
                        handler.messages().encode(message),
                        handler.replies().encode(reply));
            }
        };
    }
}

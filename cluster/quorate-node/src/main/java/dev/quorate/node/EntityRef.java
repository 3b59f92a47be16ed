package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.node.EntityClient;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.Outcomes;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Hash64;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Recipient;
import dev.quorate.message.UnreadableReplyException;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One entity, from any node. Immutable, and cheap to create.
///
/// A write is applied exactly once: it is repeated after a change of leader, and gets its first
/// result. Methods throw, or their futures fail with:
///
/// - a [dev.quorate.message.Refusal] that the handler has thrown;
/// - an [dev.quorate.entity.EntityException] if the message cannot be executed;
/// - a [RejectedException] if the cluster has not applied this call, and never will;
/// - an [UnknownException] if that is not known. With [#once(String)] the call may be repeated.
public final class EntityRef implements Recipient {

    private final EntityClient client;
    private final Entity<?> type;
    private final String key;
    private final VShardId vshard;
    private final Options options;
    private final Duration limit;

    record Options(
            Duration limit,
            ReadLevel level,
            @Nullable RequestId id,
            EntityRequest.@Nullable Once once) {
        static final Options DEFAULT =
                new Options(Shards.DEFAULT_DEADLINE, ReadLevel.LINEARIZABLE, null, null);
    }

    /// A reply, and the state that it was read from.
    ///
    /// @param position includes all changes that the reply includes: a watch continues from here
    public record Reading<R extends @Nullable Object>(R reply, Watch.Position position) {}

    /// For the other modules of Quorate.
    public EntityRef(EntityClient client, Entity<?> type, String key) {
        this(client, type, key, Options.DEFAULT);
    }

    private EntityRef(EntityClient client, Entity<?> type, String key, Options options) {
        this.client = client;
        this.type = type;
        this.key = key;
        this.options = options;
        limit = client.node.minDeadline().lengthen(options.limit);
        vshard = KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
    }

    private EntityRef with(Options changed) {
        return new EntityRef(client, type, key, changed);
    }

    /// Another deadline than 5 seconds, also for a read that waits.
    ///
    /// @param deadline at most half an hour
    @Override
    public EntityRef withDeadline(Duration deadline) {
        Session.requireLimit(deadline);
        return with(new Options(deadline, options.level, options.id, options.once));
    }

    /// Another level for reads than linearizable.
    public EntityRef withLevel(ReadLevel level) {
        return with(new Options(limit, level, options.id, options.once));
    }

    /// Like [#once(String, Duration)], for a day.
    @Override
    public EntityRef once(String idempotencyKey) {
        return once(idempotencyKey, EntityRequest.Once.KEPT);
    }

    /// Applies a write once for all calls to this entity with the caller's own key, such as an HTTP
    /// `Idempotency-Key`. Later calls get the first result, also if that is a refusal or a failure.
    /// With another message they fail with `KEY_REUSED`.
    ///
    /// @param kept how long the result stays on disk; from a second to ten years
    public EntityRef once(String idempotencyKey, Duration kept) {

        return with(
                new Options(
                        limit, options.level, null, EntityRequest.Once.of(idempotencyKey, kept)));
    }

    /// Applies a write once for all calls with this id, while it is valid; see
    /// [Shards#newRequestId]. With another message they fail with `KEY_REUSED`.
    public EntityRef once(RequestId id) {
        return with(new Options(limit, options.level, id, null));
    }

    /// Sends a message, and waits for its reply.
    @Override
    public <R extends @Nullable Object> R ask(Message<R> message) {
        return client.await(askAsync(message), limit);
    }

    /// Like [#ask], without blocking. Concurrent messages have no order.
    @Override
    public <R extends @Nullable Object> CompletableFuture<R> askAsync(Message<R> message) {
        HandlerScope.requireOutside();
        EntityCall<R> call;
        try {
            call = callOf(message);
        } catch (EntityException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        ObservedCall observed = observe(call);
        return observed.endWith(() -> {
            CompletableFuture<Outcome> asked = send(traced(call, observed));
            return GivingUp.on(
                    asked, asked.thenApply(outcome -> replyOf(call, Outcomes.applied(outcome))));
        });
    }

    private ObservedCall observe(EntityCall<?> call) {
        return client.node
                .observer()
                .begin(ObservedCall.Work.CALL, type.name(), call.request().message());
    }

    private EntityCall<?> traced(EntityCall<?> call, ObservedCall observed) {
        return call.traced(client.node.observer().carried(observed.trace()));
    }

    private <R extends @Nullable Object> EntityCall<R> callOf(Message<R> message) {
        return EntityCall.of(client.node.machines(), type, key, message, options.once);
    }

    private CompletableFuture<Outcome> send(EntityCall<?> call) {
        RequestId id = options.id;
        return client.node
                .versions()
                .whenActive(
                        call.need(),
                        limit,
                        left -> {
                            if (!call.handler().isWrite()) {
                                return client.read(call.request(), options.level, left);
                            }
                            Bytes entry = client.encode(call.request());
                            return id == null
                                    ? client.session.submit(vshard, entry, left)
                                    : client.session.submitOnce(
                                            keyOf(id, vshard, call.request()), entry, left);
                        },
                        // an earlier call with the id may have been applied through another node
                        refusal -> id == null ? refusal : new Outcome.Unknown(refusal.sentence()));
    }

    private static <R extends @Nullable Object> R replyOf(
            EntityCall<R> call, Outcome.Applied applied) {
        try {
            return call.reply(EntityResult.decode(applied.result()));
        } catch (UnknownCommand undecodable) {
            throw new UnreadableReplyException(undecodable);
        }
    }

    /// Like [#ask], and also returns the position from which changes can be watched.
    public <R extends @Nullable Object> Reading<R> askWithPosition(Read<R> message) {
        EntityCall<R> call = callOf(message);
        ObservedCall observed = observe(call);
        return observed.endAfter(() -> {
            Reading<Outcome.Applied> read = positioned(() -> send(traced(call, observed)));
            return new Reading<R>(replyOf(call, read.reply()), read.position());
        });
    }

    /// Reads again if the vShard has moved meanwhile: the index could belong to either log.
    private Reading<Outcome.Applied> positioned(Supplier<CompletableFuture<Outcome>> read) {
        while (true) {
            long epoch = client.cluster.shards().epochOf(vshard);
            Outcome.Applied applied = Outcomes.applied(client.await(read.get(), limit));
            if (epoch == client.cluster.shards().epochOf(vshard)) {
                return new Reading<>(applied, new Watch.Position(epoch, applied.at().index()));
            }
        }
    }

    /// Watches the entity from now on, in whichever group it is.
    ///
    /// @param consumer called for one event at a time
    public Watch watch(Consumer<EntityEvent> consumer) {
        awaitType();
        return watch(
                positioned(() ->
                                client.read(
                                        new EntityRequest.Locate(type.name(), key),
                                        ReadLevel.LINEARIZABLE,
                                        limit))
                        .position(),
                consumer);
    }

    /// Watches the entity after the position of a [Reading] or of an earlier [Watch].
    public Watch watch(Watch.Position after, Consumer<EntityEvent> consumer) {
        awaitType();
        Watch.Source source =
                Watch.following(
                        client.cluster.shards(),
                        vshard,
                        request -> new EntityRequest.Follow(type.name(), key, request).encode());
        Consumer<Change> decoder =
                change -> {
                    EntityEvent event = EventContent.decode(type.type(), change.content());
                    if (event != null) {
                        consumer.accept(event);
                    }
                };
        Scheduler scheduler = client.cluster.scheduler();
        return scheduler.equals(SystemScheduler.INSTANCE)
                ? Watch.start(source, after, decoder)
                : Watch.start(source, after, decoder, scheduler);
    }

    private void awaitType() {
        client.node.versions().awaitActive(type.name(), 1, /* isWrite= */ false, limit);
    }

    @Override
    public String toString() {
        return type + " " + key;
    }

    private SessionKey keyOf(RequestId id, VShardId vshard, EntityRequest.Call call) {
        SessionKey shared = SessionKey.of(id, vshard);
        if (!ClusterFeature.BOUND_IDEMPOTENCY_KEYS.isIn(client.cluster.version())) {
            return shared;
        }
        BytesWriter name =
                new BytesWriter().text(call.type()).text(call.key()).text(call.message());
        return shared.boundTo(
                Hash64.of(
                        Hash64.of(name.finish()),
                        type.type().sorted(call.message(), call.payload())));
    }
}

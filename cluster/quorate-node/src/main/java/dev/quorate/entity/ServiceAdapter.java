package dev.quorate.entity;

import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.service.DetachedKey;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.service.Codec;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Keeps a service on disk: each key of its [dev.quorate.service.TransactionalState] becomes an
/// entity, whose value is `save(key)`. A backup of the service can be restored into a cluster that
/// hosts the adapter.
///
/// ```java
/// static final ServiceAdapter<Entry, Void, Book> BOOKS = ServiceAdapter.of(SERVICE);
///
/// Quorate node = Quorate.start(config, Entities.of(BOOKS.entity()));
/// Book book = node.entity(BOOKS.entity(), "cash").ask(BOOKS.command(entry));
/// ```
///
/// A [CommandRefused] becomes a [Refusal] whose reason is its text. A command that throws changes
/// nothing, and its [ServiceCommand#index] is its time.
public final class ServiceAdapter<C, Q extends @Nullable Object, A extends @Nullable Object> {
    /// As for the timer of a service on the heap.
    private static final int WAKES_MAX = 500;

    private final Service<C, Q, A> service;
    private final Entity<?> entity;

    /// A command of the service, as a message.
    public record Command<C, A extends @Nullable Object>(C command) implements Write<A> {}

    /// A query of the service, as a message.
    public record Query<Q extends @Nullable Object, A extends @Nullable Object>(Q query)
            implements Read<A> {}

    /// The format of a message is that of its content.
    private record Wrapped<M, T extends @Nullable Object>(
            Codec<T> content, Function<T, M> wrap, Function<M, T> unwrap) implements ExactCodec<M> {
        @Override
        public Bytes encode(M message) {
            return content.encode(unwrap.apply(message));
        }

        @Override
        public Bytes encodeRequest(M message) {
            return ExactCodec.of(content).encodeRequest(unwrap.apply(message));
        }

        @Override
        public M decode(Bytes encoded) {
            return wrap.apply(content.decode(encoded));
        }

        @Override
        public Codec<M> inClusterVersion(int version) {
            return new Wrapped<M, T>(
                    ExactCodec.of(content).inClusterVersion(version), wrap, unwrap);
        }

        @Override
        public String difference(M written, M read, boolean allowsUntyped) {
            return ExactCodec.of(content)
                    .difference(
                            unwrap.apply(written), unwrap.apply(read), /* allowsUntyped= */ true);
        }

        @Override
        public int versionOf(M message) {
            return content.versionOf(unwrap.apply(message));
        }
    }

    private ServiceAdapter(Service<C, Q, A> service) {
        this.service = service;
        Codec<A> answers = service.answers().strict().deterministic();
        var commands =
                new Wrapped<Command<C, A>, C>(
                        service.commands().strict().deterministic(),
                        Command::new,
                        Command::command);
        var queries =
                new Wrapped<Query<Q, A>, Q>(service.queries().strict(), Query::new, Query::query);
        EntityType type =
                new EntityType(
                        EntityType.requireName(service.name()),
                        EntityFormats.STANDARD,
                        StoredType.of(
                                "a key's state in " + service,
                                DetachedKey.codec(service),
                                EntityLimits.VALUE_BYTES),
                        () -> new DetachedKey(service),
                        Map.of(),
                        Map.of(),
                        this::wake,
                        service.version(),
                        service,
                        Map.of(),
                        EntityType.Changes.NONE);
        entity =
                new Entity<>(
                        type.with(
                                        new EntityType.Handler(
                                                Command.class,
                                                /* isWrite= */ true,
                                                StoredType.of(
                                                        "a command of " + service,
                                                        commands,
                                                        EntityLimits.VALUE_BYTES),
                                                StoredType.of(
                                                        "an answer of " + service,
                                                        answers,
                                                        EntityLimits.VALUE_BYTES),
                                                this::apply))
                                .with(
                                        new EntityType.Handler(
                                                Query.class,
                                                /* isWrite= */ false,
                                                StoredType.of(
                                                        "a query of " + service,
                                                        queries,
                                                        EntityLimits.VALUE_BYTES),
                                                StoredType.of(
                                                        "an answer of " + service,
                                                        service.answers(),
                                                        EntityLimits.READ_REPLY_BYTES),
                                                this::answer)));
    }

    /// Adapts a service.
    ///
    /// @throws IllegalArgumentException if its state is no [dev.quorate.service.TransactionalState]
    public static <C, Q extends @Nullable Object, A extends @Nullable Object>
            ServiceAdapter<C, Q, A> of(Service<C, Q, A> service) {
        if (!service.isTransactional()) {
            throw new IllegalArgumentException(
                    service
                            + " cannot become an entity: its state must implement"
                            + " TransactionalState");
        }
        return new ServiceAdapter<>(service);
    }

    /// The type to host and to ask. It has the name of the service.
    public Entity<?> entity() {
        return entity;
    }

    /// The message for a command.
    public Write<A> command(C command) {
        return new Command<C, A>(command);
    }

    /// The message for a query.
    public Read<A> query(Q query) {
        return new Query<Q, A>(query);
    }

    @SuppressWarnings("unchecked") // decoded by the service's codec
    private A apply(EntityView<Object> handle, Object message) {
        DetachedKey key = (DetachedKey) handle.get();
        long micros = LogTime.micros(handle.time());
        try {
            A answer =
                    key.state(service)
                            .apply(
                                    new ServiceCommand<>(
                                            handle.key(),
                                            ((Command<C, A>) message).command(),
                                            micros,
                                            micros));
            store(key, (EntityHandle<Object>) handle);
            return answer;
        } catch (CommandRefused refused) {
            throw refusal(refused);
        }
    }

    @SuppressWarnings("unchecked") // decoded by the service's codec
    private A answer(EntityView<Object> view, Object message) {
        try {
            return ((DetachedKey) view.get())
                    .state(service)
                    .query(view.key(), ((Query<Q, A>) message).query());
        } catch (CommandRefused refused) {
            throw refusal(refused);
        }
    }

    private static Refusal refusal(CommandRefused refused) {
        return new Refusal(String.valueOf(refused.getMessage()));
    }

    private void wake(EntityHandle<Object> handle) {
        DetachedKey key = (DetachedKey) handle.get();
        var state = key.state(service);
        long micros = LogTime.micros(handle.time());
        long dueMicros = state.wakeAtMicros();
        for (int wakes = 0; state.wakeAtMicros() <= Math.min(dueMicros, micros); wakes++) {
            if (wakes == WAKES_MAX) {
                throw new IllegalStateException(
                        "wake of " + service + " does not advance wakeAtMicros");
            }
            state.wake(micros);
        }
        store(key, handle);
    }

    private void store(DetachedKey key, EntityHandle<Object> handle) {
        var state = key.state(service);
        handle.delete();
        if (state.keys().isEmpty()) {
            return;
        }
        if (!List.copyOf(state.keys()).equals(List.of(handle.key()))) {
            throw new IllegalStateException(
                    "a command of " + service + " has changed another key than its own");
        }
        handle.set(key);
        if (state.wakeAtMicros() != Long.MAX_VALUE) {
            handle.wakeAt(LogTime.instant(state.wakeAtMicros()));
        }
    }
}

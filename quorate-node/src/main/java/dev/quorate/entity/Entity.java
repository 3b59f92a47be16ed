package dev.quorate.entity;

import com.fasterxml.jackson.databind.Module;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A type of entities: its value, its collections and its handlers. Immutable.
///
/// ```java
/// record Add(long amount) implements Write<Long> {}
///
/// static final Entity<Long> COUNTER = Entity.of("counter", 0L)
///         .onWrite(Add.class, (counter, add) -> counter.set(counter.get() + add.amount()));
/// ```
///
/// The leader runs a handler, and replicates what it has changed. A handler may run several times,
/// of which exactly one counts: it may use clocks and random numbers, but should not act on other
/// systems. Values are stored as JSON; see [dev.quorate.node.Json] for the types. Methods throw an
/// [EntityException] for other ones, and for a value or message that would return changed in any
/// field. Fields that are `transient` or have `@JsonIgnore` do not count.
///
/// Wrap a generic value such as `List<Order>` in a record. A `Set` or `Map` is stored sorted, so
/// that all replicas have equal bytes; declare a `SequencedSet` or `SequencedMap` to keep your own
/// order. For Kotlin's data classes, add `jackson-module-kotlin` and pass `kotlinModule()` to `of`.
///
/// @param <S> the value of each entity
public final class Entity<S> {
    private final EntityType type;

    Entity(EntityType type) {
        this.type = type;
    }

    /// Defines a type whose values have the class of `initial`.
    ///
    /// @param name stored with each entity, and never changed
    /// @param initial the value until one is set; it is not stored, so it must never change either
    /// @param modules further modules of Jackson, such as Kotlin's
    @SuppressWarnings("unchecked") // the class of an S
    public static <S> Entity<S> of(String name, S initial, Module... modules) {
        return of(name, (Class<S>) EntityFormats.classOf(initial), initial, modules);
    }

    /// Defines a type, with the class of the values, such as a sealed interface.
    public static <S> Entity<S> of(String name, Class<S> valueType, S initial, Module... modules) {
        EntityFormats formats =
                modules.length == 0 ? EntityFormats.STANDARD : new EntityFormats(List.of(modules));
        StoredType value =
                formats.strict(valueType, "the value of entity " + name).withoutTruncation();
        Bytes encoded = value.encodeVerified(initial);
        return new Entity<>(
                new EntityType(
                        EntityType.requireName(name),
                        formats,
                        value,
                        () -> value.decode(encoded),
                        Map.of(),
                        Map.of(),
                        null,
                        value.codec().version(),
                        null,
                        Map.of(),
                        EntityType.Changes.NONE));
    }

    /// Gives each entity a sorted collection.
    public Entity<S> with(Sorted<?, ?> collection) {
        String place =
                " in collection " + EntityType.requireName(collection.name()) + " of " + this;
        OrderedKeys keys;
        try {
            keys = OrderedKeys.of(collection.keyType());
        } catch (IllegalArgumentException refused) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    "the keys" + place + ": " + refused.getMessage(),
                    refused);
        }
        return new Entity<>(
                type.with(
                        new EntityType.Elements(
                                collection,
                                StoredType.of("a key" + place, keys, EntityLimits.KEY_BYTES),
                                type.formats()
                                        .strict(collection.valueType(), "a value" + place)
                                        .withoutTruncation())));
    }

    /// Handles a write. If the handler throws, nothing changes; a [dev.quorate.message.Refusal]
    /// reaches the caller with its reason.
    public <R extends @Nullable Object, M extends Write<R>> Entity<S> onWrite(
            Class<M> message, BiFunction<EntityHandle<S>, M, R> handler) {
        return on(
                message,
                /* isWrite= */ true,
                (handle, one) -> handler.apply(Entity.<S>typed(handle), message.cast(one)));
    }

    /// Handles a read, on one replica. If the handler throws [dev.quorate.api.NotYet], the read
    /// waits, and runs again after changes.
    ///
    /// At its deadline a waiting read ends with a [dev.quorate.node.RejectedException].
    /// Transactions, snapshots and `askEach` cannot wait.
    @SuppressWarnings("unchecked") // the view decodes values as S
    public <R extends @Nullable Object, M extends Read<R>> Entity<S> onRead(
            Class<M> message, BiFunction<EntityView<S>, M, R> handler) {
        return on(
                message,
                /* isWrite= */ false,
                (view, one) -> handler.apply((EntityView<S>) view, message.cast(one)));
    }

    private Entity<S> on(
            Class<?> message,
            boolean isWrite,
            BiFunction<EntityView<Object>, Object, @Nullable Object> code) {
        String what = "the message " + message.getSimpleName() + " of " + this;
        if (Read.class.isAssignableFrom(message) && Write.class.isAssignableFrom(message)) {
            throw new IllegalArgumentException(what + " must be either a Read or a Write");
        }
        return new Entity<>(
                type.with(
                        new EntityType.Handler(
                                message,
                                isWrite,
                                type.formats().strict(message, what),
                                type.formats()
                                        .reply(
                                                message,
                                                "the reply to " + what,
                                                isWrite
                                                        ? EntityLimits.VALUE_BYTES
                                                        : EntityLimits.READ_REPLY_BYTES),
                                code)));
    }

    /// Handles the timer that [EntityHandle#wakeAt] sets. If the handler fails, its changes are
    /// undone, and `health` reports it until a retry succeeds. A [dev.quorate.message.Refusal] ends
    /// the timer.
    public Entity<S> onTimer(Consumer<EntityHandle<S>> handler) {
        return new Entity<>(type.withTimer(handle -> handler.accept(typed(handle))));
    }

    /// Handles the refusal of a message that this entity has sent, or of a task that it has
    /// started. Without a handler, the refused item is kept aside, and `health` reports it.
    @SuppressWarnings("unchecked") // the handle decodes values as S
    public <M> Entity<S> onRefused(Class<M> sent, RefusalHandler<S, M> handler) {
        return new Entity<>(
                type.withRefusal(
                        sent,
                        (handle, one, refusal) ->
                                handler.refused(
                                        (EntityHandle<S>) handle, sent.cast(one), refusal)));
    }

    /// Keeps the former name of a message whose class was renamed. Nodes use that name among
    /// themselves, and clients may send either. It follows the message's handler.
    public Entity<S> alias(Class<? extends Message<?>> message, String formerName) {
        return new Entity<>(type.withAlias(message, formerName));
    }

    /// States that a message or a collection of an earlier program was removed on purpose. The
    /// elements of a collection stay until their entity is deleted.
    public Entity<S> retire(String name) {
        EntityType.Changes known = type.changes();
        return new Entity<>(
                type.with(new EntityType.Changes(plus(known.retired(), name), known.allowed())));
    }

    /// Accepts a change that a node would refuse at its start, because you know that this program
    /// reads all stored data correctly. The first program with this entry uses it up, so it may
    /// stay in the code.
    ///
    /// @param path as in the refusal, such as `value.total`, or `value.total#2` for a further
    ///   change
    public Entity<S> allowChange(String path) {
        EntityType.Changes known = type.changes();
        return new Entity<>(
                type.with(new EntityType.Changes(known.retired(), plus(known.allowed(), path))));
    }

    private static Set<String> plus(Set<String> known, String added) {
        return Stream.concat(known.stream(), Stream.of(added))
                .collect(Collectors.toUnmodifiableSet());
    }

    /// The name of the type.
    public String name() {
        return type.name();
    }

    /// The version of the type in this program; see [dev.quorate.service.Since].
    public int version() {
        return type.version();
    }

    /// The entity of a definition.
    ///
    /// @hidden
    public static Entity<?> ofType(EntityType type) {
        return new Entity<Object>(type);
    }

    /// The definition.
    ///
    /// @hidden
    public EntityType type() {
        return type;
    }

    @Override
    public String toString() {
        return type.toString();
    }

    @SuppressWarnings("unchecked") // the handle of a write decodes values as S
    private static <S> EntityHandle<S> typed(EntityView<Object> handle) {
        return (EntityHandle<S>) handle;
    }
}

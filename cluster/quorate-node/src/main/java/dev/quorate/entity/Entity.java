package dev.quorate.entity;

import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.OrderedKeys;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JsonNode;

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
/// field. Fields that are `transient` or [dev.quorate.message.Transient] do not count.
///
/// Wrap a generic value such as `List<Order>` in a record. A linked or sorted `Set` or `Map` keeps
/// its order, and any other is stored sorted. For Kotlin's data classes, add
/// `jackson-module-kotlin` and pass `kotlinModule()` to `of`.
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
    public static <S> Entity<S> of(String name, S initial, JacksonModule... modules) {
        return of(name, (Class<S>) EntityFormats.classOf(initial), initial, modules);
    }

    /// Defines a type, with the class of the values, such as a sealed interface.
    public static <S> Entity<S> of(
            String name, Class<S> valueType, S initial, JacksonModule... modules) {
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
                type.with(
                        new EntityType.Changes(
                                plus(known.retired(), name),
                                known.allowed(),
                                known.backfills(),
                                known.required())));
    }

    /// Accepts that this program reads the stored data at one path differently than its
    /// predecessor, and writes it back so. Paths below it are still checked. Remove the call when
    /// all nodes have run this program, and no stored value needs it.
    ///
    /// @param path as in the refusal, such as `value.total`
    public Entity<S> allowChange(String path) {
        EntityType.Changes known = type.changes();
        return new Entity<>(
                type.with(
                        new EntityType.Changes(
                                known.retired(),
                                plus(known.allowed(), EntityType.withoutNumber(path)),
                                known.backfills(),
                                known.required())));
    }

    /// Changes the stored entities of this type, in the background, once all nodes have this
    /// backfill. Those of one type run in the order of their declaration.
    ///
    /// ```java
    /// USER.backfill("split-name", user -> user.set(user.get().withParts()))
    /// ```
    ///
    /// @param name recorded by the cluster, and never used for another backfill of the type
    /// @param handler runs at least once on each entity, so it must be idempotent. It may miss
    ///   entities that are created meanwhile, so the other handlers must write the new form. If it
    ///   throws, that entity is unchanged, `health` reports it, and it is retried
    public Entity<S> backfill(String name, Consumer<EntityHandle<S>> handler) {
        return with(new Backfill.OfEntity(name, handle -> handler.accept(typed(handle))));
    }

    /// A [#backfill] on the stored JSON of each value, which this program need not be able to
    /// decode.
    ///
    /// @param repair returns a valid value; it may change and return its argument
    public Entity<S> backfillJson(String name, UnaryOperator<JsonNode> repair) {
        return with(new Backfill.OfJson(name, "", repair));
    }

    /// A [#backfill] on the stored JSON of each element of a collection. All elements of an entity
    /// count as one call.
    public Entity<S> backfillJson(
            String name, Sorted<?, ?> collection, UnaryOperator<JsonNode> repair) {
        if (!type.collections().containsKey(collection.name())) {
            throw new IllegalArgumentException(
                    this
                            + " has no collection "
                            + collection.name()
                            + ": declare it with Entity.with first");
        }
        return with(new Backfill.OfJson(name, collection.name(), repair));
    }

    private Entity<S> with(Backfill added) {
        EntityType.Changes known = type.changes();
        if (known.backfill(EntityType.requireName(added.name())) != null) {
            throw new IllegalArgumentException(
                    this + " has the backfill " + added.name() + " twice: rename one");
        }
        List<Backfill> all = Stream.concat(known.backfills().stream(), Stream.of(added)).toList();
        return new Entity<>(
                type.with(
                        new EntityType.Changes(
                                known.retired(), known.allowed(), all, known.required())));
    }

    /// States that this program relies on a [#backfill] of an earlier one. It does not start before
    /// the end of that, unless the type was never written. Afterwards, a program starts only if it
    /// has or requires that backfill.
    public Entity<S> requires(String backfill) {
        EntityType.Changes known = type.changes();
        return new Entity<>(
                type.with(
                        new EntityType.Changes(
                                known.retired(),
                                known.allowed(),
                                known.backfills(),
                                plus(known.required(), EntityType.requireName(backfill)))));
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
    public static Entity<?> ofType(EntityType type) {
        return new Entity<Object>(type);
    }

    /// The definition.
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

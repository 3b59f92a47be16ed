package dev.quorate.internal.entity;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.RefusalHandler;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.json.JsonSchemas;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.message.Message;
import dev.quorate.service.Service;
import dev.quorate.types.Bytes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// An [dev.quorate.entity.Entity] without its generic types, as nodes execute it.
///
/// @param initial creates the value of an entity that has none
/// @param handlers by the names of their messages
/// @param version the highest [dev.quorate.service.Since] of all its types
/// @param adapted the service of a [dev.quorate.entity.ServiceAdapter]
/// @param refusals by the class of the message or task that was refused, in the order of their
///   declaration
/// @param changes what this program changes on purpose
public record EntityType(
        String name,
        EntityFormats formats,
        StoredType value,
        Supplier<Object> initial,
        Map<String, Elements> collections,
        Map<String, Handler> handlers,
        @Nullable Consumer<EntityHandle<Object>> timer,
        int version,
        @Nullable Service<?, ?, ?> adapted,
        Map<Class<?>, RefusalHandler<Object, Object>> refusals,
        Changes changes) {

    /// How a program differs from earlier ones.
    ///
    /// @param retired names of messages and collections
    /// @param allowed paths, such as `value.total`
    /// @param backfills in the order in which they run
    /// @param required names of backfills
    public record Changes(
            Set<String> retired,
            Set<String> allowed,
            List<Backfill> backfills,
            Set<String> required) {
        public static final Changes NONE = new Changes(Set.of(), Set.of(), List.of(), Set.of());

        /// Null if the program has no such backfill.
        public @Nullable Backfill backfill(String name) {
            return backfills.stream()
                    .filter(one -> one.name().equals(name))
                    .findFirst()
                    .orElse(null);
        }
    }

    /// The path of a value or of an element, as refusals and `allowChange` name it.
    ///
    /// @param collection empty for the value
    public static String pathOf(String collection) {
        return collection.isEmpty() ? "value" : "collection " + collection + ".element";
    }

    /// The format of the value for an empty name, or of the elements of a collection.
    public StoredType formatOf(String collection) {
        return collection.isEmpty()
                ? value
                : Objects.requireNonNull(collections.get(collection)).values();
    }

    /// Decodes a stored value or element; see [StoredType#read].
    ///
    /// @param collection empty for the value
    public ReadBack.Result read(String collection, Bytes stored) {
        return formatOf(collection)
                .read(stored, pathOf(collection), changes.allowed(), /* keepsUnknown= */ true);
    }

    /// Decodes a message; see [StoredType#read].
    public Object read(Handler handler, Bytes message) {
        return handler.messages()
                .read(
                        message,
                        "message " + handler.name(),
                        changes.allowed(),
                        /* keepsUnknown= */ false)
                .value();
    }

    /// A message for the digest of an idempotency key; see [StoredType#sorted].
    public Bytes sorted(String message, Bytes payload) {
        Handler handler = handlers.get(message);
        return handler == null ? payload : handler.messages().sorted(payload);
    }

    /// The path in an argument of `allowChange`, which may end with a number such as `#2`.
    public static String withoutNumber(String path) {
        return path.replaceFirst("#[0-9]+$", "");
    }

    /// The formats of a collection.
    public record Elements(Sorted<?, ?> declared, StoredType keys, StoredType values) {}

    /// The formats and the code of one class of messages.
    ///
    /// @param name in requests and events: the simple name of the class, or its alias
    /// @param code gets an [EntityHandle] if the message is a write
    public record Handler(
            String name,
            Class<?> type,
            boolean isWrite,
            StoredType messages,
            StoredType replies,
            BiFunction<EntityView<Object>, Object, @Nullable Object> code) {
        public Handler(
                Class<?> type,
                boolean isWrite,
                StoredType messages,
                StoredType replies,
                BiFunction<EntityView<Object>, Object, @Nullable Object> code) {
            this(type.getSimpleName(), type, isWrite, messages, replies, code);
        }
    }

    /// The handler of a message, or of its sealed interface.
    ///
    /// @throws EntityException if there is none
    public Handler handlerOf(Message<?> message) {
        Handler own = handlers.get(message.getClass().getSimpleName());
        if (own != null && own.type().isInstance(message)) {
            return own;
        }
        return handlers.values().stream()
                .filter(one -> one.type().isInstance(message))
                .findFirst()
                .orElseThrow(() -> unknown(message.getClass().getName()));
    }

    /// The error for a message without a handler.
    public EntityException unknown(String message) {
        return new EntityException(
                EntityException.Kind.UNKNOWN_MESSAGE,
                "%s has no handler for %s, only for %s: add it with onWrite or onRead"
                        .formatted(this, message, handlers.keySet()));
    }

    public EntityType with(Elements added) {
        return new EntityType(
                name,
                formats,
                value,
                initial,
                plus(collections, added.declared().name(), added),
                handlers,
                timer,
                Math.max(version, added.values().codec().version()),
                adapted,
                refusals,
                changes);
    }

    public EntityType with(Handler added) {
        int needed =
                Math.max(added.messages().codec().version(), added.replies().codec().version());
        return new EntityType(
                name,
                formats,
                value,
                initial,
                collections,
                plus(handlers, added.name(), added),
                timer,
                Math.max(version, needed),
                adapted,
                refusals,
                changes);
    }

    public EntityType withTimer(Consumer<EntityHandle<Object>> handler) {
        if (timer != null) {
            throw new IllegalArgumentException(this + " has a handler for its timer already");
        }
        return new EntityType(
                name,
                formats,
                value,
                initial,
                collections,
                handlers,
                handler,
                version,
                adapted,
                refusals,
                changes);
    }

    public EntityType withAlias(Class<?> message, String alias) {
        Handler known = handlers.get(message.getSimpleName());
        if (known == null || !known.type().equals(message)) {
            throw unknown(message.getName());
        }
        Map<String, Handler> others = new LinkedHashMap<>(handlers);
        others.remove(known.name());
        Handler renamed =
                new Handler(
                        alias,
                        message,
                        known.isWrite(),
                        known.messages(),
                        known.replies(),
                        known.code());
        return new EntityType(
                name,
                formats,
                value,
                initial,
                collections,
                plus(others, alias, renamed),
                timer,
                version,
                adapted,
                refusals,
                changes);
    }

    public EntityType withRefusal(Class<?> sent, RefusalHandler<Object, Object> handler) {
        Map<Class<?>, RefusalHandler<Object, Object>> all = new LinkedHashMap<>(refusals);
        if (all.put(sent, handler) != null) {
            throw new IllegalArgumentException(
                    this + " handles the refusal of " + sent.getSimpleName() + " already");
        }
        return new EntityType(
                name,
                formats,
                value,
                initial,
                collections,
                handlers,
                timer,
                version,
                adapted,
                Collections.unmodifiableMap(all),
                changes);
    }

    /// The first handler for the refusal of a message or task; null for none.
    public @Nullable RefusalHandler<Object, Object> refusalHandlerOf(Object sent) {
        return refusals.entrySet().stream()
                .filter(one -> one.getKey().isInstance(sent))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    public EntityType with(Changes next) {
        return new EntityType(
                name,
                formats,
                value,
                initial,
                collections,
                handlers,
                timer,
                version,
                adapted,
                refusals,
                next);
    }

    private <T> Map<String, T> plus(Map<String, T> known, String key, T added) {
        Map<String, T> all = new LinkedHashMap<>(known);
        if (all.put(key, added) != null) {
            throw new IllegalArgumentException(
                    this + " has the name " + key + " twice: rename one");
        }
        return Collections.unmodifiableMap(all);
    }

    /// Refuses the name of a type or collection that rows cannot contain.
    public static String requireName(String name) {
        if (!name.matches("[^\\p{Cntrl}\\p{Cs}#]+")
                || Bytes.utf8(name).length() > Service.NAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "a name has 1 to %d bytes, without control characters and #: \"%s\""
                            .formatted(Service.NAME_BYTES_MAX, name));
        }
        return name;
    }

    @Override
    public String toString() {
        return "entity " + name;
    }

    /// The declared class of the values.
    public Class<?> valueClass() {
        Class<?> declared = JsonSchemas.classOf(value.codec());
        return declared == null ? EntityFormats.classOf(initial.get()) : declared;
    }
}

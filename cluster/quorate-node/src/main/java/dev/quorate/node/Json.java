package dev.quorate.node;

import dev.quorate.internal.json.JsonFormats;
import dev.quorate.internal.json.JsonFormats.Use;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceState;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.json.JsonMapper;

/// Services whose commands, answers and states are stored as JSON: records, sealed interfaces,
/// enums, strings, numbers, `java.time`, `Optional`, collections, maps, and classes with Jackson's
/// annotations.
///
/// A record may get new components later; in older data they are null or 0. Mark those of commands
/// and queries with [dev.quorate.service.Since], or older versions of the program stop at such a
/// command. The classes of a sealed interface are distinguished by their simple names, which must
/// differ and must not change.
///
/// These rules apply to commands, queries, replies and states:
///
/// - Times keep their zones and offsets. `BigDecimal`, `UUID` and arrays are supported.
/// - Lists, sets, queues and maps keep their order. In a state, a `TreeMap` or `LinkedHashMap`
///   behind a declared `Map` loads as such, but `load` must restore a custom comparator or access
///   order.
/// - The keys of maps may be strings, numbers, enums, times, records, sealed interfaces and lists.
/// - `Object` and `Number` get a warning, because a `Long` may return as an `Integer`. So do fields
///   that Jackson cannot see.
/// - A command is refused if any other field would return changed. So is a state with a subclass
///   behind a declared class, a list with two getters, or a getter that changes its field's value.
/// - A mutable object or collection in two places of a state loads as two. The save succeeds, and
///   `health` reports it. Save it once, make it immutable, or use `@JsonIdentityInfo`.
///
/// An unknown field that is not null, 0, false or empty stops the replica if it is in a command or
/// in a saved, moved or restored state, and rejects a transaction that uses its key. It is ignored
/// in a reply. In a query, or a value of [#codec(Class)], it is ignored with one warning for each
/// class.
public final class Json {
    private static final JsonFormats FORMATS = new JsonFormats(List.of());

    private Json() {}

    /// Defines a service; see [Service#of].
    ///
    /// @param state creates the empty state of a group; its class must name the types of commands,
    ///   queries, answers and saved states
    /// @throws IllegalArgumentException if one of them contains a type that cannot be decoded
    public static <
                    C,
                    Q extends @Nullable Object,
                    A extends @Nullable Object,
                    S extends @Nullable Object>
            Service<C, Q, A> service(
                    String name, Supplier<? extends ServiceState<C, Q, A, S>> state) {
        return service(name, state, FORMATS);
    }

    /// Defines a service with types that need further modules of Jackson, such as Guava's.
    public static <
                    C,
                    Q extends @Nullable Object,
                    A extends @Nullable Object,
                    S extends @Nullable Object>
            Service<C, Q, A> service(
                    String name,
                    Supplier<? extends ServiceState<C, Q, A, S>> state,
                    List<? extends JacksonModule> modules) {
        return service(name, state, new JsonFormats(modules));
    }

    private static <
                    C,
                    Q extends @Nullable Object,
                    A extends @Nullable Object,
                    S extends @Nullable Object>
            Service<C, Q, A> service(
                    String name,
                    Supplier<? extends ServiceState<C, Q, A, S>> state,
                    JsonFormats formats) {
        JavaType[] types = typeOf(state.get().getClass()).findTypeParameters(ServiceState.class);
        return Service.of(
                name,
                state,
                new Service.Codecs<>(
                        formats.codec(Use.REQUEST, types[0], "the commands of service " + name),
                        formats.codec(Use.REQUEST, types[1], "the queries of service " + name),
                        ExactCodec.of(
                                        formats.<A>codec(
                                                Use.REPLY,
                                                types[2],
                                                "the answers of service " + name))
                                .withAnyText(),
                        formats.codec(Use.STATE, types[3], "the state of service " + name)));
    }

    /// The format of one type. It ignores unknown fields: use [Codec#strict] for values that are
    /// changed and written back.
    ///
    /// @throws IllegalArgumentException if it contains a type that cannot be decoded
    public static <T> Codec<T> codec(Class<T> type) {
        return FORMATS.codec(Use.REQUEST, typeOf(type), "a codec");
    }

    /// The format of a type that needs further modules of Jackson.
    public static <T> Codec<T> codec(Class<T> type, List<? extends JacksonModule> modules) {
        return new JsonFormats(modules).codec(Use.REQUEST, typeOf(type), "a codec");
    }

    private static JavaType typeOf(Class<?> type) {
        return JsonMapper.shared().constructType(type);
    }
}

package dev.quorate.internal.entity;

import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/// The keys of a [dev.quorate.entity.Sorted] collection as bytes that sort like the keys, as in a
/// tuple encoding.
public record OrderedKeys(
        BiConsumer<Object, BytesWriter> writer, Function<ByteBuffer, Object> reader)
        implements Codec<Object> {
    /// Records within records; only a recursive type has more.
    private static final int DEPTH_MAX = 16;

    private static final Map<Class<?>, OrderedKeys> PLAIN =
            Map.of(
                    Long.class, number(key -> (Long) key, number -> number),
                    Integer.class, number(key -> (Integer) key, Math::toIntExact),
                    Boolean.class, number(key -> (Boolean) key ? 1 : 0, number -> number != 0),
                    LocalDate.class,
                            number(key -> ((LocalDate) key).toEpochDay(), LocalDate::ofEpochDay),
                    Instant.class,
                            pair(
                                    Instant.class,
                                    Instant::getEpochSecond,
                                    Instant::getNano,
                                    Instant::ofEpochSecond),
                    Duration.class,
                            pair(
                                    Duration.class,
                                    Duration::getSeconds,
                                    Duration::getNano,
                                    Duration::ofSeconds),
                    // unsigned, like its text
                    UUID.class,
                            pair(
                                    UUID.class,
                                    id -> id.getMostSignificantBits() ^ Long.MIN_VALUE,
                                    id -> id.getLeastSignificantBits() ^ Long.MIN_VALUE,
                                    (high, low) ->
                                            new UUID(high ^ Long.MIN_VALUE, low ^ Long.MIN_VALUE)),
                    String.class,
                            bytes(
                                    key ->
                                            EntityChecks.requireKey(
                                                    (String) key, "the key of an element"),
                                    Bytes::toUtf8),
                    byte[].class, bytes(key -> Bytes.copyOf((byte[]) key), Bytes::toByteArray));

    /// The encoding of a type.
    ///
    /// @throws IllegalArgumentException if it has none
    public static OrderedKeys of(Class<?> type) {
        return of(type, 0);
    }

    private static OrderedKeys of(Class<?> type, int depth) {
        OrderedKeys plain = PLAIN.get(MethodType.methodType(type).wrap().returnType());
        if (plain != null) {
            return plain;
        }
        if (!type.isRecord() || depth > DEPTH_MAX) {
            throw new IllegalArgumentException(
                    type.getName()
                            + " cannot be a sorted key: use String, Long, Integer, Boolean,"
                            + " Instant, LocalDate, Duration, UUID, byte[], or a record of these;"
                            + " in Kotlin, a @JvmRecord");
        }
        List<RecordComponent> components = List.of(type.getRecordComponents());
        List<OrderedKeys> parts =
                components.stream().map(one -> of(one.getType(), depth + 1)).toList();
        List<Method> accessors = components.stream().map(RecordComponent::getAccessor).toList();
        Constructor<?> constructor =
                reflect(() ->
                        type.getDeclaredConstructor(
                                components.stream()
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new)));
        // an application opens its packages only to Jackson
        accessors.forEach(accessor -> ClassUtil.checkAndFixAccess(accessor, true));
        ClassUtil.checkAndFixAccess(constructor, true);
        return new OrderedKeys(
                (key, out) -> {
                    for (int i = 0; i < parts.size(); i++) {
                        Method accessor = accessors.get(i);
                        parts.get(i).writer.accept(reflect(() -> accessor.invoke(key)), out);
                    }
                },
                in ->
                        reflect(() ->
                                constructor.newInstance(
                                        parts.stream()
                                                .map(part -> part.reader.apply(in))
                                                .toArray())));
    }

    /// Reads a key of a class that is no record; null if no such class has this simple name.
    static @Nullable Object readPlain(String className, ByteBuffer in) {
        return PLAIN.entrySet().stream()
                .filter(one -> one.getKey().getSimpleName().equals(className))
                .findFirst()
                .map(one -> one.getValue().reader.apply(in))
                .orElse(null);
    }

    private interface Reflective<T> {
        T get() throws ReflectiveOperationException;
    }

    private static <T> T reflect(Reflective<T> call) {
        try {
            return call.get();
        } catch (ReflectiveOperationException failure) {
            throw new IllegalArgumentException("the record of a key has failed", failure);
        }
    }

    private static OrderedKeys number(ToLongFunction<Object> to, LongFunction<Object> from) {
        return new OrderedKeys(
                (key, out) -> write(to.applyAsLong(key), out), in -> from.apply(read(in)));
    }

    private static <T> OrderedKeys pair(
            Class<T> type,
            ToLongFunction<T> high,
            ToLongFunction<T> low,
            BiFunction<Long, Long, T> from) {
        return new OrderedKeys(
                (key, out) -> {
                    write(high.applyAsLong(type.cast(key)), out);
                    write(low.applyAsLong(type.cast(key)), out);
                },
                in -> from.apply(read(in), read(in)));
    }

    /// Big-endian with an inverted sign, so that negative numbers sort first.
    private static void write(long number, BytesWriter out) {
        out.raw(
                ByteBuffer.allocate(Long.BYTES).putLong(number ^ Long.MIN_VALUE).array(),
                Long.BYTES);
    }

    private static long read(ByteBuffer in) {
        return in.getLong() ^ Long.MIN_VALUE;
    }

    /// A zero byte is followed by 1, and two zeros end the value. So it sorts before its
    /// extensions.
    private static OrderedKeys bytes(Function<Object, Bytes> to, Function<Bytes, Object> from) {
        return new OrderedKeys(
                (key, out) -> {
                    for (byte next : to.apply(key).toByteArray()) {
                        out.u8(next);
                        if (next == 0) {
                            out.u8(1);
                        }
                    }
                    out.u8(0).u8(0);
                },
                in -> {
                    BytesWriter value = new BytesWriter();
                    for (byte next = in.get(); next != 0 || in.get() != 0; next = in.get()) {
                        value.u8(next);
                    }
                    return from.apply(value.finish());
                });
    }

    @Override
    public Bytes encode(Object key) {
        BytesWriter out = new BytesWriter();
        writer.accept(key, out);
        return out.finish();
    }

    @Override
    public Object decode(Bytes encoded) {
        ByteBuffer in = encoded.asBuffer();
        Object key = reader.apply(in);
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("it was written with another type of key");
        }
        return key;
    }
}

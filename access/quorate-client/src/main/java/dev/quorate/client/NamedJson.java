package dev.quorate.client;

import dev.quorate.message.Message;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A value under the simple name of its class. It is decoded only as a class that the caller names.
record NamedJson(String name, String json, MessageCodec codec) {
    private static final ClassValue<Optional<Type>> REPLY_TYPES =
            new ClassValue<>() {
                @Override
                protected Optional<Type> computeValue(Class<?> message) {
                    return Optional.ofNullable(replyTypeIn(message));
                }
            };

    /// The value, if it has this class, or one that this sealed interface permits.
    <T> Optional<T> as(Class<T> type) {
        if (type.getSimpleName().equals(name)) {
            return Optional.ofNullable(codec.decode(json, type)).map(type::cast);
        }
        Class<?>[] permitted = type.getPermittedSubclasses();
        return permitted == null
                ? Optional.empty()
                : Stream.of(permitted).flatMap(one -> as(one).stream()).findFirst().map(type::cast);
    }

    /// The type `R` of a class that implements `Message<R>`.
    static Type replyTypeOf(Class<?> message) {
        Type reply = REPLY_TYPES.get(message).orElse(null);
        if (reply == null || reply instanceof TypeVariable) {
            throw new IllegalArgumentException(
                    message.getName()
                            + " does not name its reply: implement Write<R> or Read<R> with a class"
                            + " for R");
        }
        return reply;
    }

    private static @Nullable Type replyTypeIn(Type type) {
        if (type instanceof ParameterizedType generic) {
            Class<?> raw = (Class<?>) generic.getRawType();
            Type reply = raw == Message.class ? raw.getTypeParameters()[0] : replyTypeIn(raw);
            int index = List.<Type>of(raw.getTypeParameters()).indexOf(reply == null ? raw : reply);
            return index < 0 ? reply : generic.getActualTypeArguments()[index];
        }
        if (!(type instanceof Class<?> raw)) {
            return null;
        }
        return Stream.concat(
                        Stream.of(raw.getGenericInterfaces()),
                        Stream.ofNullable(raw.getGenericSuperclass()))
                .map(NamedJson::replyTypeIn)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}

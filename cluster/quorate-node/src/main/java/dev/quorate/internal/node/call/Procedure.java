package dev.quorate.internal.node.call;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.json.ClientJson;
import dev.quorate.node.Quorate;
import dev.quorate.node.Transaction;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One of the [dev.quorate.node.Procedures], without its generic types.
///
/// @param stored encodes its messages
public record Procedure(
        ClientJson<@Nullable Object> messages,
        StoredType stored,
        StoredType replies,
        EntityFormats formats,
        Body body) {
    /// The application's code.
    public sealed interface Body {}

    /// A transaction.
    public record Transacts(
            Function<Object, List<String>> keys,
            BiFunction<Transaction, Object, @Nullable Object> code)
            implements Body {}

    /// A query.
    public record Asks(BiFunction<Quorate, Object, @Nullable Object> code) implements Body {}

    /// Creates the formats of a class of messages.
    ///
    /// @throws dev.quorate.entity.EntityException if it or its reply cannot be JSON
    public static Procedure of(EntityFormats formats, Class<?> message, Body body) {
        String name = "procedure " + message.getSimpleName();
        int bytesMax =
                body instanceof Asks ? EntityLimits.READ_REPLY_BYTES : EntityLimits.VALUE_BYTES;
        StoredType stored = formats.strict(message, "the message of " + name);
        return new Procedure(
                Objects.<ClientJson<@Nullable Object>>requireNonNull(
                        ClientJson.<@Nullable Object>of(stored.codec())),
                stored,
                formats.reply(message, "the reply of " + name, bytesMax),
                formats,
                body);
    }
}

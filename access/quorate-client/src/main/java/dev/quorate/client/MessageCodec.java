package dev.quorate.client;

import java.lang.reflect.Type;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JacksonModule;

/// Converts messages and replies to JSON and back. A value whose declared type is a sealed
/// interface has the simple name of its class in the property `type`. Thread-safe.
public interface MessageCodec {
    /// The JSON of the nodes.
    ///
    /// @param modules those that the nodes use for the same classes, such as Kotlin's
    static MessageCodec json(JacksonModule... modules) {
        return DefaultCodec.of(List.of(modules));
    }

    /// Encodes a message.
    ///
    /// @throws IllegalArgumentException if it cannot be JSON
    String encode(@Nullable Object message);

    /// Decodes a value, and ignores the fields that its class lacks.
    ///
    /// @throws IllegalArgumentException if the JSON is no such value
    @Nullable Object decode(String json, Type type);

    /// Checks the type of a reply before its message is sent, so that no write is applied whose
    /// reply cannot be read.
    ///
    /// @throws IllegalArgumentException if [#decode] cannot read such values
    default void requireDecodable(Type type) {}
}

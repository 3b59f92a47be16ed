package dev.quorate.client;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/// Converts messages and replies to JSON and back. A value whose declared type is a sealed
/// interface has the simple name of its class in the property `type`. Thread-safe.
public interface MessageCodec {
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

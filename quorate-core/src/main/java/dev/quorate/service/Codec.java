package dev.quorate.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import org.jspecify.annotations.Nullable;

/// Converts values of one type to bytes and back.
///
/// Logs and saved states keep the bytes: a later version of the program must be able to decode what
/// an earlier one has encoded, and during a rolling upgrade the earlier one decodes what the later
/// one encodes.
///
/// @param <T> the type of the values
public interface Codec<T extends @Nullable Object> {
    /// Encodes a value.
    ///
    /// @throws IllegalArgumentException if the value cannot be encoded
    Bytes encode(T value);

    /// Decodes a value.
    ///
    /// @throws IllegalArgumentException if these bytes are not an encoded value
    T decode(Bytes encoded);

    /// The digest by which replicas compare an encoded answer or state. Override it if equal values
    /// can have different bytes, as the elements of a hash table do.
    default long digest(Bytes encoded) {
        return Hash64.of(encoded);
    }
}

package dev.quorate.service;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.service.StateStreams;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.function.Supplier;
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

    /// Writes the bytes of [#encode] piece by piece. A codec of large states should override it,
    /// together with [#decodeFrom] and [#digestFrom].
    ///
    /// Saves and loads then stream through a temporary file. Otherwise the encoded state is one
    /// array, and the default of `services.memory` is lower.
    default void encodeTo(T value, SnapshotWriter out) {
        StateStreams.write(encode(value), out);
    }

    /// Like [#decode].
    ///
    /// @param source gives a new reader of the same bytes at each call
    default T decodeFrom(Supplier<SnapshotReader> source) {
        return decode(StateStreams.readAll(source.get()));
    }

    /// Like [#digest].
    default long digestFrom(SnapshotReader in) {
        return digest(StateStreams.readAll(in));
    }

    /// The digest by which replicas compare an encoded answer or state. Override it if equal values
    /// can have different bytes, as the elements of a hash table do.
    ///
    /// An exception ends only that comparison.
    default long digest(Bytes encoded) {
        return Hash64.of(encoded);
    }

    /// The digest by which replicas compare a state. It should leave out fields that are unused, so
    /// that a program which adds one agrees with its predecessor.
    default long digestOfContent(T value) {
        return digest(encode(value));
    }

    /// Identifies the encoding of replies or states. Digests of programs with different values are
    /// not compared with each other. By default, each version of the service has its own.
    default long format(int serviceVersion) {
        return serviceVersion - 1L;
    }

    /// The newest version of the service that has changed this format; see [Since].
    default int version() {
        return 1;
    }

    /// The oldest version of the service that understands a command or query completely; at most
    /// [#version()].
    default int versionOf(T value) {
        return 1;
    }

    /// The format for log entries before cluster version 4. Each of the two codecs decodes what the
    /// other one encodes.
    default Codec<T> legacy() {
        return this;
    }

    /// The same format without silent losses: `decode` throws
    /// [dev.quorate.internal.service.UnknownField] instead of dropping a field that a newer program
    /// has filled. Services use it from cluster version 5 on. Use it for other values that are
    /// read, changed and written back, such as those of the catalog.
    default Codec<T> strict() {
        return this;
    }

    /// The same format, with the same bytes for a value on every JVM. A service that is adapted to
    /// entities needs that. Override it if the codec writes hash tables in their own order.
    default Codec<T> deterministic() {
        return this;
    }
}

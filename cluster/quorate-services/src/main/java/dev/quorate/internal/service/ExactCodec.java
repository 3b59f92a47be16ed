package dev.quorate.internal.service;

import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// The checks and variants that only Quorate's own codecs have.
public interface ExactCodec<T extends @Nullable Object> extends Codec<T> {
    /// Any codec; one of an application has no checks or variants.
    static <T extends @Nullable Object> ExactCodec<T> of(Codec<T> codec) {
        return codec instanceof ExactCodec<T> exact ? exact : new Plain<T>(codec);
    }

    /// The same format, which does not decode a number with a fraction as an integer.
    default Codec<T> withoutTruncation() {
        return this;
    }

    /// The same format, which also decodes keys of maps that have half of a surrogate pair. Entries
    /// before cluster version 6 do not.
    default Codec<T> withAnyText() {
        return this;
    }

    /// Like [#encode], for a command or query that is about to be sent. It also refuses a value
    /// that would cause too much work.
    default Bytes encodeRequest(T value) {
        return encode(value);
    }

    /// Like [#encode], but also for a value that would be decoded to a different one.
    default Bytes encodeUnchecked(T value) {
        return encode(value);
    }

    /// The same variant of the format that replicas use in a cluster version. Before version 7,
    /// JSON leaves out some fields, and changes some keys of maps.
    default Codec<T> inClusterVersion(int version) {
        return this;
    }

    /// Whether every value is known to be decoded as it was encoded, so that none needs a check.
    default boolean isLossless() {
        return true;
    }

    /// Compares a value with its decoded copy.
    ///
    /// @param allowsUntyped whether a part that is declared as `Object` may change its class
    /// @return the first field that differs, and the remedy; empty if none does
    default String difference(T written, T read, boolean allowsUntyped) {
        return "";
    }

    /// A codec of an application, only for the methods above.
    record Plain<T extends @Nullable Object>(Codec<T> codec) implements ExactCodec<T> {
        @Override
        public Bytes encode(T value) {
            return codec.encode(value);
        }

        @Override
        public T decode(Bytes encoded) {
            return codec.decode(encoded);
        }

        @Override
        public Codec<T> withoutTruncation() {
            return codec;
        }

        @Override
        public Codec<T> withAnyText() {
            return codec;
        }

        @Override
        public Codec<T> inClusterVersion(int version) {
            return codec;
        }
    }
}

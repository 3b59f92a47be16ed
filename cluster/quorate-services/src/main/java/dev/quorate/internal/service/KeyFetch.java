package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// The query with which a transaction copies a key. Its reply is a [ServiceAnswer] with a
/// [Fetched].
record KeyFetch(String service, String key) {
    private static final int FORMAT = 5;

    /// @param version of the service that the state needs
    /// @param index the group's last applied entry
    /// @param saved null if the key has no state
    record Fetched(int version, long index, @Nullable Bytes saved) {
        Bytes encode() {
            BytesWriter out = new BytesWriter().i32(version).i64(index);
            return (saved == null ? out : out.bytes(saved)).finish();
        }

        static Fetched decode(Bytes encoded) {
            BytesReader in = new BytesReader(encoded);
            return new Fetched(in.i32(), in.i64(), in.hasMore() ? in.bytes() : null);
        }
    }

    Bytes encode() {
        return new BytesWriter().u8(FORMAT).text(service).text(key).finish();
    }

    static boolean isOne(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == FORMAT;
    }

    static KeyFetch decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        in.u8();
        KeyFetch fetch = new KeyFetch(in.text(), in.text());
        in.end();
        return fetch;
    }
}

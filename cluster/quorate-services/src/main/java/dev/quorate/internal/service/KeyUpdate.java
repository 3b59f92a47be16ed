package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The write with which a transaction stores a key back.
///
/// @param version of the service that the state and the commands need
/// @param commands those that have led to the state, for watches
/// @param saved null if the key has no state any more
record KeyUpdate(
        int version, String service, String key, List<Executed> commands, @Nullable Bytes saved) {
    /// The first byte. Version and service follow as in a [ServiceRequest].
    static final int FORMAT = 6;

    /// A command and its answer, both encoded.
    record Executed(long stampMicros, Bytes command, Bytes answer) {}

    Bytes encode() {
        BytesWriter out =
                new BytesWriter()
                        .u8(FORMAT)
                        .i32(version)
                        .text(service)
                        .text(key)
                        .i32(commands.size());
        commands.forEach(
                one -> out.i64(one.stampMicros()).bytes(one.command()).bytes(one.answer()));
        return (saved == null ? out : out.bytes(saved)).finish();
    }

    static boolean isOne(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == FORMAT;
    }

    static KeyUpdate decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        in.u8();
        int version = in.i32();
        String service = in.text();
        String key = in.text();
        List<Executed> commands = new ArrayList<>();
        for (int left = in.count(8 + 4 + 4); left > 0; left--) {
            commands.add(new Executed(in.i64(), in.bytes(), in.bytes()));
        }
        return new KeyUpdate(version, service, key, commands, in.hasMore() ? in.bytes() : null);
    }
}

package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;

/// The content of the [dev.quorate.service.Change] of a key.
public final class ChangeContent {
    /// The key was removed.
    public static final Bytes REMOVED = new BytesWriter().u8(1).finish();

    /// The key has a value that is not reported.
    public static final Bytes SET_LARGE = new BytesWriter().u8(2).finish();

    /// The first byte if the value follows.
    public static final int SET = 3;

    /// Largest value that is reported.
    private static final int VALUE_BYTES_MAX = 8 << 10;

    private ChangeContent() {}

    /// The key has a new value.
    public static Bytes set(Bytes value) {
        return value.length() > VALUE_BYTES_MAX
                ? SET_LARGE
                : new BytesWriter().u8(SET).bytes(value).finish();
    }

    /// Stands for a published message that is not kept any more: its first byte, which is its kind.
    public static Bytes placeholder(Bytes message) {
        return Bytes.wrap(new byte[] {message.at(0)});
    }
}

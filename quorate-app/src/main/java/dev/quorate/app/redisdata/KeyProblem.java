package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.types.Bytes;
import java.util.Arrays;

/// Why a key is not copied, or not equal.
///
/// @param predicate continues a sentence that starts with the key
record KeyProblem(RdbKey key, String predicate) {
    private static final int SHOWN_BYTES_MAX = 100;

    /// The line for people.
    String line() {
        return "database %d, key \"%s\" %s".formatted(key.database(), shown(key.name()), predicate);
    }

    /// A name in the notation of `redis-cli`, which cannot disturb a terminal.
    static String shown(Bytes name) {
        StringBuilder text = new StringBuilder();
        for (byte one :
                Arrays.copyOf(name.toByteArray(), Math.min(name.length(), SHOWN_BYTES_MAX))) {
            if (one < ' ' || one > '~') {
                text.append("\\x%02x".formatted(one));
            } else {
                text.append(one == '"' || one == '\\' ? "\\" : "").append((char) one);
            }
        }
        return name.length() > SHOWN_BYTES_MAX ? text + "..." : text.toString();
    }
}

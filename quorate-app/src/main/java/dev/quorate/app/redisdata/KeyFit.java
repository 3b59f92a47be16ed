package dev.quorate.app.redisdata;

import dev.quorate.kv.command.Database;
import dev.quorate.kv.rdb.RdbKey;
import dev.quorate.kv.rdb.RdbValue;
import dev.quorate.kv.rdb.ValueCommands;
import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether the store can hold a key, without asking a cluster.
final class KeyFit {
    /// Number of databases of the plain port.
    static final int DATABASES = Database.COUNT;

    private KeyFit() {}

    /// Why a key does not fit; null if it does.
    static @Nullable KeyProblem problem(RdbKey key) {
        String reason = reason(key);
        return reason == null ? null : new KeyProblem(key, reason);
    }

    private static @Nullable String reason(RdbKey key) {
        if (key.database() >= DATABASES) {
            return "is in a database above " + (DATABASES - 1);
        }
        if (key.name().length() > Limits.KEY_BYTES_MAX) {
            return excess("a name", key.name().length(), "bytes", Limits.KEY_BYTES_MAX);
        }
        if (key.value() instanceof RdbValue.Unsupported(String type)) {
            return "is a " + type;
        }
        if (key.value() instanceof RdbValue.Entries stream) {
            for (RdbValue.Entry entry : stream.entries()) {
                // an entry is stored as one value, with a count and the length of each part
                long bytes =
                        ValueCommands.lengthOf(entry.content())
                                + Integer.BYTES * (1L + entry.content().size());
                if (bytes > Limits.VALUE_BYTES_MAX) {
                    return excess("an entry", bytes, "bytes", Limits.VALUE_BYTES_MAX);
                }
            }
        }
        for (List<Bytes> command : ValueCommands.creating(key.name(), key.value())) {
            String reason =
                    reason(
                            command,
                            hasMembers(key.value())
                                    ? Limits.MEMBER_BYTES_MAX
                                    : Limits.VALUE_BYTES_MAX);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    private static boolean hasMembers(RdbValue value) {
        return value instanceof RdbValue.Members || value instanceof RdbValue.Scores;
    }

    /// Large elements have a command of their own.
    private static @Nullable String reason(List<Bytes> command, int wordBytesMax) {
        for (Bytes word : command) {
            if (word.length() > wordBytesMax) {
                return excess("a value", word.length(), "bytes", wordBytesMax);
            }
        }
        long bytes = ValueCommands.lengthOf(command);
        if (bytes > Limits.REQUEST_BYTES_MAX) {
            return excess("an element", bytes, "bytes", Limits.REQUEST_BYTES_MAX);
        }
        return command.size() > Limits.REQUEST_ARGUMENTS_MAX
                ? excess("an entry", command.size(), "arguments", Limits.REQUEST_ARGUMENTS_MAX)
                : null;
    }

    private static String excess(String part, long size, String unit, long limit) {
        return "has %s of %,d %s; the limit is %,d".formatted(part, size, unit, limit);
    }
}

package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.kv.rdb.ValueCommands;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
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
        String ofName = nameProblem(key.database(), key.name());
        if (ofName != null) {
            return ofName;
        }
        if (key.value() instanceof RdbValue.Unsupported(String type)) {
            return "is a " + type;
        }
        if (key.value() instanceof RdbValue.Fields hash) {
            for (RdbValue.Field field : hash.fields()) {
                if (field.name().length() > Limits.KEY_BYTES_MAX) {
                    return excess(
                            "a field name", field.name().length(), "bytes", Limits.KEY_BYTES_MAX);
                }
            }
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
                            hasMembers(key.value(), command)
                                    ? Limits.MEMBER_BYTES_MAX
                                    : Limits.VALUE_BYTES_MAX);
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /// Why a database cannot have a key of this name; null if it can.
    static @Nullable String nameProblem(int database, Bytes name) {
        int bytesMax = Limits.KEY_BYTES_MAX - new Database(database).stored(Bytes.EMPTY).length();
        if (name.length() > bytesMax) {
            return excess("a name", name.length(), "bytes", bytesMax);
        }
        return database == 0 && !Database.of(name).isFirst()
                ? "has a name that is reserved for databases 1 to 15"
                : null;
    }

    /// The names of a stream's groups and consumers have the limit of members.
    private static boolean hasMembers(RdbValue value, List<Bytes> command) {
        return value instanceof RdbValue.Members
                || value instanceof RdbValue.Scores
                || command.getFirst().toUtf8().equals("xgroup");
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

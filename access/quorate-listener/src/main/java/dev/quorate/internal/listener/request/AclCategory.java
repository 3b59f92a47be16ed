package dev.quorate.internal.listener.request;

import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Categories of commands in the rules of users, such as `+@read`.
public enum AclCategory {
    KEYSPACE,
    READ,
    WRITE,
    SET,
    SORTEDSET,
    LIST,
    HASH,
    STRING,
    BITMAP,
    HYPERLOGLOG,
    GEO,
    STREAM,
    PUBSUB,
    ADMIN,
    FAST,
    SLOW,
    BLOCKING,
    DANGEROUS,
    CONNECTION,
    TRANSACTION,
    SCRIPTING,
    /// The commands `Q.*`. They are in no other category, and not in `@all`.
    QUORATE,
    /// Not in Redis, but stored rules may name it.
    SERVER,
    /// Not in Redis, but stored rules may name it.
    CLUSTER;

    private static final Map<String, AclCategory> BY_TEXT =
            Stream.of(values()).collect(Collectors.toMap(AclCategory::text, one -> one));

    /// The category with a name in lower case; null if there is none.
    public static @Nullable AclCategory named(String text) {
        return BY_TEXT.get(text);
    }

    /// The name in the Redis protocol.
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}

package dev.quorate.internal.listener.request;

import java.util.Locale;

/// Groups of commands in Redis's documentation.
public enum CommandGroup {
    CLUSTER(AclCategory.CLUSTER),
    CONNECTION(AclCategory.CONNECTION),
    GENERIC(AclCategory.KEYSPACE),
    HASH(AclCategory.HASH),
    HYPERLOGLOG(AclCategory.HYPERLOGLOG),
    LIST(AclCategory.LIST),
    PUBSUB(AclCategory.PUBSUB),
    QUORATE(AclCategory.QUORATE),
    SCRIPTING(AclCategory.SCRIPTING),
    SERVER(AclCategory.SERVER),
    SET(AclCategory.SET),
    SORTED_SET(AclCategory.SORTEDSET),
    STREAM(AclCategory.STREAM),
    STRING(AclCategory.STRING),
    TRANSACTIONS(AclCategory.TRANSACTION);

    private final AclCategory category;

    CommandGroup(AclCategory category) {
        this.category = category;
    }

    /// The category that commands of this group have by default.
    AclCategory category() {
        return category;
    }

    /// The name in the Redis protocol.
    public String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

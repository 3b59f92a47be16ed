package dev.quorate.internal.listener.request;

import java.util.Locale;

/// Flags of Redis's `COMMAND` reply, in its order.
public enum CommandFlag {
    WRITE,
    READONLY,
    DENYOOM,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    FAST,
    NO_AUTH,
    MOVABLEKEYS;

    /// The name in the Redis protocol.
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}

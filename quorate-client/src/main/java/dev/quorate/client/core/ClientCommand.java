package dev.quorate.client.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command without the options that differ between its attempts.
///
/// @param key its first key, by which it is routed; null for any node
public record ClientCommand(Kind kind, @Nullable String key, List<String> words) {
    /// Which options it gets, and what a lost reply means.
    public enum Kind {
        /// Gets `ID` and `TIMEOUT`.
        WRITE,
        /// A write with an idempotency key, which gets `TIMEOUT`.
        KEYED_WRITE,
        /// Gets `TIMEOUT`, and has no effect.
        READ,
        /// A change that may be repeated as it is.
        REPEATABLE,
        /// Sent as it is, and has no effect that matters to the caller.
        PLAIN,
        /// Like [#PLAIN], on the connections that only sessions use.
        SESSION
    }

    /// A command for any node.
    public static ClientCommand of(Kind kind, Object... words) {
        return new ClientCommand(kind, null, Stream.of(words).map(String::valueOf).toList());
    }

    /// A command for the leader of a key.
    public static ClientCommand onKey(
            Kind kind, String name, String type, String key, String... rest) {
        List<String> words = new ArrayList<>(List.of(name, type, key));
        words.addAll(List.of(rest));
        return new ClientCommand(kind, key, words);
    }

    boolean hasEffect() {
        return kind == Kind.WRITE || kind == Kind.KEYED_WRITE || kind == Kind.REPEATABLE;
    }

    boolean hasTimeout() {
        return kind == Kind.WRITE || kind == Kind.KEYED_WRITE || kind == Kind.READ;
    }
}

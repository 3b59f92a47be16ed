package dev.quorate.internal.client.core;

import dev.quorate.internal.observation.ObservedCall;
import io.micrometer.observation.ObservationRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command without the options that differ between its attempts.
///
/// @param key its first key, by which it is routed; null for any node
public record ClientCommand(Kind kind, @Nullable String key, List<String> words, String trace) {
    /// A command outside of a trace.
    public ClientCommand(Kind kind, @Nullable String key, List<String> words) {
        this(kind, key, words, "");
    }

    /// Starts the observation of a message, a procedure or a batch.
    public ObservedCall observe(ObservationRegistry registry) {
        if (registry.isNoop() || !runsHandler()) {
            return ObservedCall.NONE;
        }
        String message =
                switch (words.get(0)) {
                    case "Q.CALL" -> words.get(1);
                    case "Q.BATCH" -> "batch";
                    default -> words.get(3);
                };
        return ObservedCall.begin(
                registry, ObservedCall.Work.CALL, isTransaction() ? "" : words.get(1), message, "");
    }

    /// The same command with the context of its observation.
    public ClientCommand traced(ObservedCall observed) {
        return observed.trace().isEmpty()
                ? this
                : new ClientCommand(kind, key, words, observed.trace());
    }

    /// Which options it gets, and what a lost reply means.
    public enum Kind {
        /// Gets `SERIES` or `ID`, and `TIMEOUT`.
        WRITE,

        /// A write with an idempotency key, which gets no `ID`.
        KEYED_WRITE,
        /// Gets `TIMEOUT`, and has no effect.
        READ,
        /// A change that may be repeated as it is.
        REPEATABLE,
        /// Sent as it is, and has no effect that matters to the caller.
        PLAIN,
        /// Like [#PLAIN], but it may wait long, and so uses connections of its own.
        WAIT,

        /// Like [#PLAIN], but small and quick, on the connections of the session.
        CONTROL,

        /// Like [#CONTROL], and sent even if these connections are full.
        SESSION
    }

    /// The commands that share connections. None of them takes room from those of another pool.
    enum Pool {
        CALLS,
        WAITS,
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

    /// Whether its `TIMEOUT` limits a handler or a transaction's body.
    boolean runsHandler() {
        return isWrite() || words.get(0).equals("Q.READ");
    }

    boolean isTransaction() {
        return words.get(0).equals("Q.CALL") || words.get(0).equals("Q.BATCH");
    }

    /// The type or procedure whose handler it runs; empty for none.
    String subject() {
        return runsHandler() && words.size() > 1 ? words.get(1) : "";
    }

    /// This write with an idempotency key; itself for null.
    public ClientCommand once(@Nullable OnceOption idempotencyKey) {
        if (idempotencyKey == null) {
            return this;
        }
        List<String> all = new ArrayList<>(words);
        all.addAll(idempotencyKey.words());
        return new ClientCommand(Kind.KEYED_WRITE, key, all);
    }

    /// Whether it is a message that may change an entity or a service.
    public boolean isWrite() {
        return kind == Kind.WRITE || kind == Kind.KEYED_WRITE;
    }

    Pool pool() {
        return switch (kind) {
            case WRITE, KEYED_WRITE, READ, REPEATABLE, PLAIN -> Pool.CALLS;
            case WAIT -> Pool.WAITS;
            case CONTROL, SESSION -> Pool.SESSION;
        };
    }
}

package dev.quorate.internal.rows.keyspace;

import org.jspecify.annotations.Nullable;

/// A command cannot be executed; it has changed nothing.
public sealed class RefusedWrite extends RuntimeException permits LimitExceeded {
    private static final long serialVersionUID = 1L;

    private @Nullable String formerText;

    /// @param text the answer, including its code
    public RefusedWrite(String text) {
        // part of normal operation: no stack trace
        super(text, null, false, false);
    }

    /// Sets the text that log entries before cluster version 5 have for this error.
    public RefusedWrite formerly(String text) {
        formerText = text;
        return this;
    }

    /// See [#formerly].
    public String formerText() {
        return formerText == null ? String.valueOf(getMessage()) : formerText;
    }
}

package dev.quorate.kv.keyspace;

import dev.quorate.kv.command.Reply;

/// A command cannot be executed; it has changed nothing.
public sealed class RefusedWrite extends RuntimeException permits LimitExceeded {
    private static final long serialVersionUID = 1L;

    /// @param text the answer, including its code
    public RefusedWrite(String text) {
        // part of normal operation: no stack trace
        super(text, null, false, false);
    }

    public Reply reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}

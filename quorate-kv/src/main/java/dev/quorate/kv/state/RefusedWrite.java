package dev.quorate.kv.state;

import dev.quorate.kv.command.Reply;

/// A command cannot be executed; it has changed nothing.
sealed class RefusedWrite extends RuntimeException permits LimitExceeded {
    private static final long serialVersionUID = 1L;

    /// @param text the answer, including its code
    RefusedWrite(String text) {
        // part of normal operation: no stack trace
        super(text, null, false, false);
    }

    Reply reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}

package dev.quorate.internal.boundary;

import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// Ends the thread of a handler that ran so long that another thread has taken over its lane (rule
/// E13). Code that catches it must not touch the lane's state, and must throw it again.
public final class CallDetached extends Error {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable Bytes answer;

    /// @param answer of a read that has ended with one; otherwise null
    public CallDetached(@Nullable Bytes answer) {
        super("the call was detached from its lane", null, false, false);
        this.answer = answer;
    }

    /// The answer of a read; null if it must run again, and for a write.
    public @Nullable Bytes answer() {
        return answer;
    }
}

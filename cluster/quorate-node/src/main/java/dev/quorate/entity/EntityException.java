package dev.quorate.entity;

import dev.quorate.message.CallFailure;
import org.jspecify.annotations.Nullable;

/// A message was not executed, or was undone. Nothing has changed, and a retry fails again.
public final class EntityException extends RuntimeException implements CallFailure {
    private static final long serialVersionUID = 1L;

    private final Kind kind;

    /// The cause. Results contain the ordinals: append only.
    public enum Kind {
        /// The node does not host the entity's type.
        UNKNOWN_TYPE,
        /// There is no handler for the message, the task, or timers.
        UNKNOWN_MESSAGE,
        /// The type does not declare the collection.
        UNKNOWN_COLLECTION,
        /// One of the [EntityLimits] is exceeded.
        TOO_LARGE,
        /// A type, value or key cannot be stored and read again.
        UNSTORABLE,
        /// A handle was used after its call, or on another thread.
        HANDLE_CLOSED,
        /// The handler has thrown something other than a [dev.quorate.message.Refusal].
        HANDLER_FAILED,
        /// The idempotency key was used for another message.
        KEY_REUSED
    }

    /// Creates the exception with a sentence that names the cause and the remedy.
    public EntityException(Kind kind, String sentence) {
        this(kind, sentence, null);
    }

    /// Creates the exception with a cause from this JVM.
    public EntityException(Kind kind, String sentence, @Nullable Throwable cause) {
        super(sentence, cause);
        this.kind = kind;
    }

    /// The cause, as a value.
    public Kind kind() {
        return kind;
    }

    @Override
    public boolean mayBeApplied() {
        return false;
    }

    @Override
    public Retry retry() {
        return Retry.NEVER;
    }
}

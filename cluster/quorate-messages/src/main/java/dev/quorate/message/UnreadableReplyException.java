package dev.quorate.message;

/// A message was executed, but the caller's classes cannot decode its reply.
public final class UnreadableReplyException extends IllegalStateException implements CallFailure {
    private static final long serialVersionUID = 1L;

    /// Creates the exception for a failure of the decoder.
    public UnreadableReplyException(RuntimeException cause) {
        super("the message was executed, but " + cause.getMessage(), cause);
    }
}

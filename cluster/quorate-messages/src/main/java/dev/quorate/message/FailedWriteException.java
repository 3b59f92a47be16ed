package dev.quorate.message;

import org.jspecify.annotations.Nullable;

/// A service has begun to apply a command, and has failed. Whatever it had changed until then stays
/// changed, so a retry may apply that twice.
public class FailedWriteException extends RuntimeException implements CallFailure {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a sentence that names the cause.
    public FailedWriteException(String why, @Nullable Throwable cause) {
        super(
                why
                        + "; the command may be applied, wholly or in part: read the state before a"
                        + " retry",
                cause);
    }
}

package dev.quorate.api;

import dev.quorate.internal.boundary.UserCode;

/// A state cannot be written in a form that loads again. The replica continues with the state in
/// memory; the save or the move that needed the bytes does not happen.
public final class UnloadableState extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a message that names the state.
    public UnloadableState(String message, Throwable cause) {
        super(message + ": " + UserCode.describe(cause), cause);
    }
}

package dev.quorate.node;

import dev.quorate.message.UnknownOutcomeException;

/// The outcome of a request is unknown: it may have been applied, or may still be.
public final class UnknownException extends UnknownOutcomeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with the last known state of the request.
    public UnknownException(String sentence) {
        super(sentence);
    }
}

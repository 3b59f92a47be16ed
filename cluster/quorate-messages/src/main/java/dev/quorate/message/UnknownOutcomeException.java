package dev.quorate.message;

/// The outcome of a request is unknown: it may have been applied, or may still be.
public class UnknownOutcomeException extends RuntimeException implements CallFailure {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with the last known state of the request.
    public UnknownOutcomeException(String sentence) {
        super(sentence);
    }

    @Override
    public boolean mayBeApplied() {
        return true;
    }

    @Override
    public Retry retry() {
        return Retry.WITH_SAME_KEY;
    }
}

package dev.quorate.message;

/// A request was not applied and never will be. Nodes and clients throw their own subclasses, which
/// say whether to retry.
public abstract class NotAppliedException extends RuntimeException implements CallFailure {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a sentence that names the cause and the remedy.
    protected NotAppliedException(String sentence) {
        super(sentence);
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

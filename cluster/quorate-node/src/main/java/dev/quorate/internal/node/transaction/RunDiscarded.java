package dev.quorate.internal.node.transaction;

/// Ends a run of a body that has lost its locks. The run has no effect even if the body catches
/// this.
public final class RunDiscarded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception, without a stack trace.
    public RunDiscarded() {
        super("this run of the transaction has ended", null, false, false);
    }
}

package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.message.NotAppliedException;

/// The request was not applied and never will be.
public sealed class RejectedException extends NotAppliedException permits ServiceFullException {
    private static final long serialVersionUID = 1L;

    private final transient Outcome.Rejected outcome;

    /// Creates the exception for an outcome.
    public RejectedException(Outcome.Rejected outcome) {
        super(outcome.sentence());
        this.outcome = outcome;
    }

    /// The outcome with its reason, and whether to retry.
    public Outcome.Rejected outcome() {
        return outcome;
    }

    @Override
    public Retry retry() {
        return outcome.retry() == Outcome.Retry.NEVER ? Retry.NEVER : Retry.SAFE;
    }
}

package dev.quorate.node;

import dev.quorate.api.ClusterRole;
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

    /// The role of the cluster if that is the cause: it is a standby, or handed over to one.
    /// Otherwise [ClusterRole#ACTIVE].
    public ClusterRole role() {
        return ClusterRole.causing(outcome);
    }

    @Override
    public Retry retry() {
        return outcome.retry() == Outcome.Retry.NEVER ? Retry.NEVER : Retry.SAFE;
    }
}

package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.TICK;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.SequenceEntries;
import dev.quorate.metadata.MetadataEntry;

/// Drops a sequence: reads its current state, and removes it on condition that it is unchanged.
final class DropSteps implements PendingCall.Steps {
    /// Other sequences may continue above a dropped one, and must have numbers left.
    private static final long LAST_MAX = 1L << 62;

    private final CoordinationContext context;
    private final PendingCall call;
    private final String sequence;
    private RetriedProposal proposal;
    private boolean isReading = true;
    private boolean isInDoubt;

    DropSteps(CoordinationContext context, PendingCall call, String sequence) {
        this.context = context;
        this.call = call;
        this.sequence = sequence;
        proposal = new RetriedProposal(context, TICK, call.untilNanos);
    }

    @Override
    public boolean advance() {
        if (call.isFinished()) {
            return true;
        }
        boolean hasEnded = proposal.advance();
        call.mayHaveEffect = isInDoubt || (!isReading && proposal.mayBeApplied());
        if (!hasEnded) {
            return false;
        }
        if (isReading && proposal.isVisible()) {
            drop();
        } else if (!isReading && proposal.isApplied()) {
            call.finish(PendingCall.DONE);
        } else if (!isReading && proposal.isRefused()) {
            isInDoubt = call.mayHaveEffect;
            isReading = true;
            proposal = new RetriedProposal(context, TICK, call.untilNanos);
        } else {
            call.fail(proposal.refusal());
        }
        return call.isFinished();
    }

    private void drop() {
        MetadataEntry entry = SequenceEntries.dropping(context.view, sequence);
        if (entry == null) {
            call.finish(PendingCall.DONE);
        } else if (IssuedNumbers.last(context.view, sequence) > LAST_MAX) {
            call.fail(
                    new CallResult.Refused(
                            Outcome.Code.INVALID,
                            Outcome.Retry.NEVER,
                            "sequence "
                                    + sequence
                                    + " has passed 2^62, and must be kept: new sequences would have"
                                    + " too few numbers above it"));
        } else {
            isReading = false;
            proposal = new RetriedProposal(context, entry, call.untilNanos);
        }
    }
}

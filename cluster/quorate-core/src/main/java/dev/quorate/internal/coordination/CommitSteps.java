package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.TICK;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.MetadataEntry;
import org.jspecify.annotations.Nullable;

/// Commits an entry at most once. After a refusal it updates the view, so that the caller finds the
/// cause there.
final class CommitSteps implements PendingCall.Steps {
    private final CoordinationContext context;
    private final PendingCall call;
    private final MetadataEntry entry;
    private @Nullable RetriedProposal proposal;
    private @Nullable RetriedProposal tick;

    CommitSteps(CoordinationContext context, PendingCall call, MetadataEntry entry) {
        this.context = context;
        this.call = call;
        this.entry = entry;
    }

    @Override
    public boolean advance() {
        if (call.isFinished() || !context.view.founded()) {
            return call.expire();
        }
        if (proposal == null) {
            proposal = new RetriedProposal(context, wrapped(), call.untilNanos);
        }
        boolean hasEnded = proposal.advance();
        call.mayHaveEffect = proposal.mayBeApplied();
        if (!hasEnded) {
            return false;
        }
        if (proposal.isRefused() && dependsOnState(proposal.refusal().outcome())) {
            if (tick == null) {
                tick = new RetriedProposal(context, TICK, call.untilNanos);
            }
            if (!tick.advance()) {
                return false;
            }
        }
        call.finish(proposal.result());
        return true;
    }

    private static boolean dependsOnState(Outcome.Rejected refusal) {
        return refusal.code() == Outcome.Code.REFUSED && refusal.retry() != Outcome.Retry.NEVER;
    }

    private MetadataEntry wrapped() {
        return entry instanceof CatalogEntry.Once ? entry : context.once(entry, call.untilNanos);
    }
}

package dev.quorate.coordination;

import static dev.quorate.coordination.CoordinationContext.TICK;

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
        if (entry instanceof CatalogEntry.Once) {
            return entry;
        }
        // at cluster version 1, a change of the catalog must be refused and not applied twice
        return changesCatalog(entry)
                ? context.once(entry, call.untilNanos)
                : context.onceIfSupported(entry, call.untilNanos);
    }

    private static boolean changesCatalog(MetadataEntry entry) {
        return entry instanceof MetadataEntry.CatalogDdl
                || entry instanceof MetadataEntry.CatalogDdlAudited
                || (entry instanceof MetadataEntry.Batch batch
                        && batch.entries().stream().anyMatch(CommitSteps::changesCatalog));
    }
}

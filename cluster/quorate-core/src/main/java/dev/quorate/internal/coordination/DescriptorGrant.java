package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKGROUND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.BACKOFF_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.TICK;

import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorLease;
import dev.quorate.metadata.MetadataEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// This node's record for one descriptor in group 0, and the one proposal at a time that changes
/// it. The record covers its version and all later ones.
///
/// A copy with an unknown outcome may be applied after later entries. So a grant in doubt counts as
/// applied until it expires, and nothing follows a release until no copy of it can be applied.
final class DescriptorGrant {
    static final long LASTS_NANOS = 30 * SECOND_NANOS;

    /// Of all descriptors together. With more, renewals would time out in the queue of group 0.
    private static final int PROPOSALS_MAX = 256;

    /// A proposal that has ended.
    ///
    /// @param number see [#proposals]
    /// @param version that it has requested; -1 if it was no grant
    record Ended(RetriedProposal proposal, long number, long version) {}

    /// When the record expires at the earliest.
    Validity expiry = Validity.NONE;

    /// The version of the last grant.
    long version;

    /// Number of proposals that have begun.
    long proposals;

    private final CoordinationContext context;
    private final DescriptorId descriptor;
    private @Nullable RetriedProposal proposal;
    private @Nullable DescriptorLease requested;
    private @Nullable MetadataEntry release;
    private boolean isReleaseInDoubt;
    private long doubtVersion;
    private long doubtUntilMicros;
    private long retryNanos;
    private long seenIndex;
    private @Nullable DescriptorLease seen;

    DescriptorGrant(CoordinationContext context, DescriptorId descriptor) {
        this.context = context;
        this.descriptor = descriptor;
    }

    /// The record in this node's view; null if this start of the node has none.
    @Nullable DescriptorLease recorded() {
        if (seenIndex != context.view.index()) {
            seenIndex = context.view.index();
            DescriptorLease lease =
                    context.view.descriptors().lease(descriptor, context.self.node());
            seen =
                    lease != null && lease.incarnation() == context.self.incarnation()
                            ? lease
                            : null;
        }
        return seen;
    }

    /// The lowest version that the record will cover, whichever copies are still applied.
    long lowest() {
        DescriptorLease recorded = recorded();
        long lowest =
                recorded != null && recorded.isLive(context.view.stampMicros())
                        ? recorded.version()
                        : 0;
        if (requested != null) {
            lowest = Math.max(lowest, requested.version());
        }
        return isInDoubt() ? Math.max(lowest, doubtVersion) : lowest;
    }

    /// Whether a copy of an earlier grant may still be applied.
    boolean isInDoubt() {
        return context.view.stampMicros() < doubtUntilMicros;
    }

    boolean isProposing() {
        return proposal != null;
    }

    /// Whether other descriptors leave no room for a proposal.
    boolean isCrowdedOut() {
        return context.leaseProposals >= PROPOSALS_MAX;
    }

    /// Whether the next proposal may begin.
    boolean isFree() {
        if (isCrowdedOut()) {
            context.wakeAt(context.nanos + BACKOFF_NANOS);
            return false;
        }
        return proposal == null
                && release == null
                && context.isRegistered()
                && context.isDue(retryNanos);
    }

    void request(long wanted) {
        DescriptorLease recorded = recorded();
        // a grant of a later version replaces the expiry, on which leases rely
        long expiresAtMicros =
                Math.max(
                        context.logMicros + LASTS_NANOS / 1_000,
                        recorded == null ? 0 : recorded.expiresAtMicros());
        requested =
                new DescriptorLease(
                        descriptor,
                        wanted,
                        context.self.node(),
                        context.self.incarnation(),
                        expiresAtMicros);
        propose(new DescriptorChange.LeaseGrant(requested));
    }

    void release() {
        expiry = Validity.NONE;
        isReleaseInDoubt = false;
        release =
                context.once(
                        new DescriptorChange.LeaseRelease(
                                context.self.node(),
                                context.self.incarnation(),
                                List.of(descriptor)),
                        context.nanos + BACKGROUND_NANOS);
        propose(release);
    }

    /// Brings the view and its log time up to date.
    void refresh() {
        propose(TICK);
    }

    /// Advances log time as soon as that ends the doubt.
    void outwaitDoubt() {
        if (context.logMicros - doubtUntilMicros > SECOND_NANOS / 1_000) {
            refresh();
            retryNanos = context.nanos + BACKOFF_NANOS;
        }
    }

    private void propose(MetadataEntry entry) {
        proposal = new RetriedProposal(context, entry);
        proposals++;
        context.leaseProposals++;
    }

    /// Continues the proposal; returns it if it has ended now.
    @Nullable Ended advance() {
        if (proposal == null && release != null && context.isDue(retryNanos)) {
            propose(release);
        }
        RetriedProposal ended = proposal;
        if (ended == null || !ended.advance()) {
            return null;
        }
        DescriptorLease lease = requested;
        proposal = null;
        requested = null;
        context.leaseProposals--;
        if (!ended.isVisible()) {
            retryNanos = context.nanos + BACKOFF_NANOS;
            context.wakeAt(retryNanos);
        }
        if (lease != null) {
            granted(ended, lease);
        } else if (release != null) {
            released(ended);
        }
        return new Ended(ended, proposals, lease == null ? -1 : lease.version());
    }

    private void granted(RetriedProposal ended, DescriptorLease lease) {
        if (ended.isInDoubt() || (ended.isApplied() && !ended.isVisible())) {
            doubtVersion = lease.version();
            doubtUntilMicros = Math.max(doubtUntilMicros, lease.expiresAtMicros());
        }
        if (ended.isVisible()) {
            version = lease.version();
            expiry = ended.earliest(lease.expiresAtMicros(), LASTS_NANOS);
        }
    }

    private void released(RetriedProposal ended) {
        isReleaseInDoubt |= ended.mayBeApplied();
        boolean hasExpired =
                release instanceof CatalogEntry.Once once
                        && once.id().expiresAtMicros() < context.view.stampMicros();
        if (ended.isVisible() || hasExpired || !isReleaseInDoubt) {
            release = null;
        }
    }
}

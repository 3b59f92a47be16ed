package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKGROUND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.TICK;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.MetadataEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Drains a descriptor. While it waits, it renews a short-lived *attempt* that refuses new leases.
/// Only success records a lasting drain, so a failed attempt or a crash leaves other drains as they
/// are.
final class DrainSteps implements PendingCall.Steps {
    private static final long ATTEMPT_MICROS = 10_000_000;
    private static final long LASTS_MICROS = 50 * 60_000_000L;

    private enum Phase {
        READING,
        WAITING,
        COMPLETING,
        WITHDRAWING,
        ENDED
    }

    private final CoordinationContext context;
    private final PendingCall call;
    private final DescriptorId descriptor;
    private final long upToVersion;
    private final long attempt;
    private final long endNanos;
    private Phase phase = Phase.READING;
    private RetriedProposal proposal;
    private boolean hasBegun;
    private boolean mayBeComplete;
    private long renewNanos;

    DrainSteps(CoordinationContext context, PendingCall call, CoordinationCall.Drain drain) {
        this.context = context;
        this.call = call;
        descriptor = drain.descriptor();
        upToVersion = drain.upToVersion();
        attempt = context.random.nextLong() >>> 1;
        endNanos = call.untilNanos + Coordinator.GRACE.toNanos();
        proposal = new RetriedProposal(context, TICK, call.replyUntilNanos);
    }

    @Override
    public boolean advance() {
        if (!call.isFinished() && context.isDue(endNanos)) {
            call.fail(PendingCall.TIMED_OUT);
        }
        if (call.isFinished() && phase != Phase.WITHDRAWING) {
            withdraw();
        }
        switch (phase) {
            case READING -> read();
            case WAITING -> await();
            case COMPLETING -> complete();
            case WITHDRAWING -> awaitWithdrawal();
            case ENDED -> {}
        }
        return phase == Phase.ENDED;
    }

    private void read() {
        if (!proposal.advance()) {
            return;
        }
        if (proposal.isVisible()) {
            renew();
        } else {
            call.fail(proposal.refusal());
            phase = Phase.ENDED;
        }
    }

    /// Each renewal also advances log time, by which the leases of lost nodes expire.
    private void renew() {
        long expiresAtMicros = context.logMicros + ATTEMPT_MICROS;
        MetadataEntry entry =
                new DescriptorChange.DrainAttempt(
                        new DescriptorTable.Drain(descriptor, upToVersion, expiresAtMicros),
                        attempt);
        proposal = new RetriedProposal(context, entry);
        renewNanos = context.nanos + SECOND_NANOS;
        phase = Phase.WAITING;
    }

    private void await() {
        boolean hasEnded = proposal.advance();
        call.mayHaveEffect = true;
        hasBegun |= proposal.isVisible();
        if (proposal.isVisible() && isUnused()) {
            MetadataEntry start =
                    new DescriptorChange.DrainStart(
                            descriptor, highest(), context.logMicros + LASTS_MICROS);
            propose(
                    new MetadataEntry.Batch(
                            List.of(
                                    start,
                                    new DescriptorChange.DrainWithdrawal(descriptor, attempt))));
            phase = Phase.COMPLETING;
        } else if (context.isDue(hasBegun ? call.untilNanos : call.replyUntilNanos)) {
            if (!hasBegun) {
                call.fail(proposal.refusal());
            }
            withdraw();
        } else if (hasEnded && context.isDue(renewNanos)) {
            renew();
        }
    }

    private void complete() {
        if (!proposal.advance()) {
            return;
        }
        mayBeComplete |= proposal.mayBeApplied();
        // the attempt may have expired, and a lease been granted, before this entry
        if (proposal.isVisible() && isUnused() && lasting() != null) {
            call.finish(PendingCall.DONE);
            phase = Phase.ENDED;
        } else if (proposal.isRefused()
                && proposal.refusal().outcome().retry() == Outcome.Retry.LATER) {
            call.mayHaveEffect = mayBeComplete; // the attempt is withdrawn, or expires
            call.fail(proposal.refusal());
            withdraw();
        } else if (context.isDue(renewNanos)) {
            renew();
        }
    }

    private void withdraw() {
        if (phase == Phase.READING) {
            phase = Phase.ENDED;
            return;
        }
        propose(new DescriptorChange.DrainWithdrawal(descriptor, attempt));
        phase = Phase.WITHDRAWING;
    }

    private void awaitWithdrawal() {
        if (proposal.advance()) {
            if (proposal.isApplied() && !mayBeComplete) {
                call.finish(PendingCall.MISSED);
            } else {
                call.fail(proposal.refusal());
            }
            phase = Phase.ENDED;
        }
    }

    private void propose(MetadataEntry entry) {
        proposal =
                new RetriedProposal(context, context.once(entry, context.nanos + BACKGROUND_NANOS));
    }

    private boolean isUnused() {
        return context.view
                .descriptors()
                .isDrained(descriptor, upToVersion, context.view.stampMicros());
    }

    /// The version for a `DrainStart`, which must not be lower than that of the drain in force.
    private long highest() {
        DescriptorTable.Drain drain = context.view.descriptors().drain(descriptor);
        return drain != null && drain.isLive(context.view.stampMicros())
                ? Math.max(upToVersion, drain.upToVersion())
                : upToVersion;
    }

    /// The drain in force, if it lasts longer than an attempt.
    private DescriptorTable.@Nullable Drain lasting() {
        DescriptorTable.Drain drain = context.view.descriptors().drain(descriptor);
        return drain != null && drain.isLive(context.view.stampMicros() + 2 * ATTEMPT_MICROS)
                ? drain
                : null;
    }
}

package dev.quorate.internal.coordination;

import static dev.quorate.internal.coordination.CoordinationContext.BACKGROUND_NANOS;
import static dev.quorate.internal.coordination.CoordinationContext.SECOND_NANOS;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Proposes one entry until group 0 has decided on it or a deadline has passed.
///
/// An attempt without a reply stays open while the next one is sent, and any reply counts. So the
/// log may get several copies, also much later: they must be harmless, or inside a `Once`.
final class RetriedProposal {
    private static final long PAUSE_NANOS = 20_000_000;
    private static final long ATTEMPT_NANOS_MAX = 30 * SECOND_NANOS;
    private static final long REPLY_NANOS_MAX = SECOND_NANOS / 2;
    private static final int BYTES_PER_SECOND = 256 << 10;

    /// The attempt that was applied, and the clocks when it was sent.
    private record Success(Outcome.Applied outcome, Validity sent, long latestMicros) {}

    private final CoordinationContext context;
    private final Bytes entry;
    // before the deadline, so that a refusal for lack of a leader arrives in time
    private final long attemptsUntilNanos;
    private long untilNanos;
    private long nextNanos;
    private long resendNanos;
    private int open;
    private long attempt;
    private @Nullable Success success;
    private Outcome.@Nullable Rejected rejection;
    private boolean isRefused;
    private @Nullable String doubt;

    RetriedProposal(CoordinationContext context, MetadataEntry entry, long untilNanos) {
        this.context = context;
        this.entry = MetadataCodec.encode(entry);
        this.untilNanos = untilNanos;
        attemptsUntilNanos =
                untilNanos - Math.min(REPLY_NANOS_MAX, (untilNanos - context.nanos) / 10);
        resendNanos = SECOND_NANOS * (1 + this.entry.length() / BYTES_PER_SECOND);
        context.wake();
    }

    /// A proposal that belongs to no single call.
    RetriedProposal(CoordinationContext context, MetadataEntry entry) {
        this(context, entry, context.nanos + BACKGROUND_NANOS);
    }

    /// Sends an attempt if one is due.
    ///
    /// @return whether the proposal has ended
    boolean advance() {
        if (isVisible() || (isRefused() && open == 0) || context.isDue(untilNanos)) {
            return true;
        }
        if (success == null
                && !isRefused
                && context.nanos < attemptsUntilNanos
                && context.isDue(nextNanos)
                && (open == 0 || !context.isQueued(attempt))) {
            send();
        }
        return false;
    }

    private void send() {
        if (open++ > 0) {
            // not a Backoff: this is a timeout for attempts that stay open, not a pause
            resendNanos = Math.min(2 * resendNanos, ATTEMPT_NANOS_MAX);
        }
        nextNanos = context.nanos + resendNanos;
        context.wakeAt(nextNanos);
        Validity sent = new Validity(context.nanos, context.wallMicros);
        long latestMicros = context.latestMicros;
        attempt =
                context.send(
                        entry,
                        Math.min(attemptsUntilNanos - context.nanos, ATTEMPT_NANOS_MAX),
                        outcome -> replied(outcome, sent, latestMicros));
    }

    private void replied(Outcome outcome, Validity sent, long latestMicros) {
        open--;
        nextNanos = Math.min(nextNanos, context.nanos + PAUSE_NANOS);
        switch (outcome) {
            case Outcome.Applied applied -> {
                if (success == null) {
                    success = new Success(applied, sent, latestMicros);
                }
            }
            case Outcome.Unknown(String message) -> doubt = message;
            case Outcome.Rejected rejected -> {
                if (!isRefused) {
                    rejection = rejected;
                    isRefused = isDecision(rejected.code());
                }
                if (isRefused) {
                    // open attempts get a little more time to resolve the doubt
                    untilNanos = Math.min(untilNanos, context.nanos + resendNanos);
                }
            }
        }
    }

    private static boolean isDecision(Outcome.Code code) {
        return code == Outcome.Code.REFUSED
                || code == Outcome.Code.INVALID
                || code == Outcome.Code.UNSUPPORTED;
    }

    boolean isApplied() {
        return success != null;
    }

    /// Whether the entry is applied, and this node's view includes it.
    boolean isVisible() {
        return success != null && context.view.index() >= success.outcome.at().index();
    }

    /// Whether group 0 has decided against a copy, and no copy is known to be applied.
    boolean isRefused() {
        return isRefused && success == null;
    }

    /// Whether the outcome of some copy is unknown.
    boolean isInDoubt() {
        return doubt != null || open > 0;
    }

    boolean mayBeApplied() {
        return isApplied() || isInDoubt();
    }

    /// The last rejection, which tells nothing about other copies.
    CallResult.Refused refusal() {
        return rejection == null ? PendingCall.TIMED_OUT : new CallResult.Refused(rejection);
    }

    /// The outcome of all attempts so far.
    CallResult result() {
        if (success != null) {
            return new CallResult.Done(success.outcome.at().index());
        }
        if (isInDoubt()) {
            return new CallResult.InDoubt(doubt == null ? PendingCall.NO_REPLY : doubt);
        }
        return refusal();
    }

    /// Log time of the applied entry.
    long stampMicros() {
        return Objects.requireNonNull(success).outcome.stampMicros();
    }

    /// When log time reaches an expiry at the earliest, apart from skew and drift. The applied
    /// entry's timestamp and this node's estimate may each be behind: a leader that has just
    /// started reuses old timestamps.
    Validity earliest(long expiresAtMicros, long lastsNanosMax) {
        Success applied = Objects.requireNonNull(success);
        long leftMicros = expiresAtMicros - Math.max(applied.latestMicros, stampMicros());
        return applied.sent.plus(Math.clamp(leftMicros, 0, lastsNanosMax / 1_000) * 1_000);
    }
}

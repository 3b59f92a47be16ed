package dev.quorate.internal.session;

import dev.quorate.api.Outcome;
import dev.quorate.internal.types.Backoff;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Decides when a session write is sent, and which outcome its caller gets.
///
/// Every attempt lasts until the write's deadline, and the first success of any attempt counts. An
/// attempt without a reply may wait at a leader that has lost its majority, so another one is sent
/// beside it, at growing intervals. Not thread-safe.
public final class WriteAttempts {
    /// Time after which an attempt without a reply is joined by another.
    public static final long HEDGE_NANOS = 1_000_000_000;

    /// A leader refuses a write that has to wait so long before its deadline, at the latest.
    private static final long REFUSAL_NANOS = 100_000_000;

    private static final int HEDGE_DOUBLINGS_MAX = 6;
    private static final long PAUSE_NANOS_MIN = 5_000_000;
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    /// What to do next.
    public sealed interface Step {}

    /// Send the write with this time limit, pass its outcome to [#answered], and ask again.
    public record Send(long limitNanos) implements Step {}

    /// Ask again after this time, or after an outcome.
    public record Pause(long nanos) implements Step {}

    /// Cancel the open attempts, and report this outcome.
    public record Finish(Outcome outcome) implements Step {}

    private final long endNanos;
    private final boolean isShared;
    private long sendNanos;
    private long lastSentNanos;
    private final Backoff backoff = new Backoff(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    private int open;
    private boolean isStopped;
    private @Nullable Outcome last;

    /// The first unknown outcome: from then on, only a success is certain.
    private Outcome.@Nullable Unknown doubt;

    /// @param isShared whether other calls may have sent the same write, as with a request id
    public WriteAttempts(long nowNanos, long limitNanos, boolean isShared) {
        this.isShared = isShared;
        endNanos = nowNanos + limitNanos;
        sendNanos = nowNanos;
    }

    /// The next step.
    public Step next(long nowNanos) {
        Outcome known = last;
        if (known instanceof Outcome.Applied) {
            return new Finish(known);
        }
        boolean isFirst = known == null && open == 0;
        if (!isFirst && (isStopped || nowNanos - endNanos >= 0)) {
            return open == 0 && known != null ? new Finish(verdict(known)) : new Pause(HEDGE_NANOS);
        }
        if (nowNanos - sendNanos < 0) {
            return new Pause(Math.min(sendNanos - nowNanos, endNanos - nowNanos));
        }
        sendNanos = nowNanos + (HEDGE_NANOS << Math.clamp(open - 1L, 0, HEDGE_DOUBLINGS_MAX));
        lastSentNanos = nowNanos;
        open++;
        return new Send(Math.max(1, endNanos - nowNanos));
    }

    /// Takes the outcome of any attempt.
    public void answered(long nowNanos, Outcome outcome, RandomGenerator random) {
        open--;
        if (last instanceof Outcome.Applied) {
            return;
        }
        // the timeout of the last retry must not hide why the write was retried
        if (!isRejected(outcome, Outcome.Code.TIMEOUT)
                || !isRejected(last, Outcome.Code.OVERLOADED)) {
            last = outcome;
        }
        if (outcome instanceof Outcome.Unknown unknown && doubt == null) {
            doubt = unknown;
        }
        isStopped |=
                outcome instanceof Outcome.Rejected refused
                        && refused.retry() == Outcome.Retry.NEVER;
        sendNanos = nowNanos + backoff.nextNanos(random.nextLong());
        long replyNanos =
                isRejected(outcome, Outcome.Code.OVERLOADED)
                        ? 2 * (nowNanos - lastSentNanos)
                        : Math.min(nowNanos - lastSentNanos, REFUSAL_NANOS);
        if (outcome instanceof Outcome.Rejected && endNanos - sendNanos < replyNanos) {
            // a retry whose reply comes too late would turn this rejection into a doubt
            sendNanos = endNanos;
        }
    }

    private static boolean isRejected(@Nullable Outcome outcome, Outcome.Code code) {
        return outcome instanceof Outcome.Rejected rejected && rejected.code() == code;
    }

    /// Whether an attempt may have been applied without a reply.
    public boolean isInDoubt() {
        return doubt != null;
    }

    /// No further attempt is sent.
    public void stop() {
        isStopped = true;
    }

    /// A rejection proves only that one attempt was not applied.
    private Outcome verdict(Outcome outcome) {
        if (!(outcome instanceof Outcome.Rejected refused)) {
            return outcome;
        }
        String why = refused.code() + ", " + refused.sentence();
        if (doubt != null) {
            return new Outcome.Unknown(doubt.sentence() + "; the last attempt: " + why);
        }
        if (!isShared && refused.code() == Outcome.Code.EXPIRED) {
            // only this identity has expired, as after a suspend; another call has a new one
            return new Outcome.Rejected(
                    refused.code(), Outcome.Retry.NOW, /* leader= */ null, refused.sentence());
        }
        if (!isShared || refused.code() == Outcome.Code.INVALID) {
            return refused;
        }
        return new Outcome.Unknown(
                refused.code() == Outcome.Code.EXPIRED
                        ? "the request id has expired: if an earlier attempt was not applied, it"
                                + " never will be"
                        : "this call was not applied, but an earlier one with its id may have been;"
                                + " retry with the same id: "
                                + why);
    }
}

package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.metadata.RegistryKey;
import org.jspecify.annotations.Nullable;

/// A call in progress: its deadline, and its one result.
final class PendingCall {
    static final String NO_REPLY =
            "group 0 did not reply in time; check that this node reaches a majority of its voters";
    static final CallResult.Refused TIMED_OUT =
            new CallResult.Refused(Outcome.Code.TIMEOUT, Outcome.Retry.LATER, NO_REPLY);
    static final CallResult DONE = new CallResult.Done(0);
    static final CallResult MISSED = new CallResult.Missed();

    /// The steps of a call. They may continue after its result, to clean up.
    interface Steps {
        /// Does what is due.
        ///
        /// @return whether nothing is left to do
        boolean advance();

        /// The queue for which the steps wait, if only its change or the call's limit can let them
        /// continue; otherwise null.
        default @Nullable RegistryKey awaitedQueue() {
            return null;
        }
    }

    final long id;
    final CoordinationCall.Scope scope;

    /// The end of the caller's limit.
    final long untilNanos;

    /// The deadline for replies of group 0 to a call that waits for other clients: its limit may be
    /// zero.
    final long replyUntilNanos;

    /// Whether an entry for this call may be applied, so that it must not be reported as refused.
    boolean mayHaveEffect;

    private final CoordinationContext context;
    private boolean isFinished;

    PendingCall(
            CoordinationContext context, long id, CoordinationCall.Scope scope, long limitNanos) {
        this.context = context;
        this.id = id;
        this.scope = scope;
        untilNanos = context.nanos + limitNanos;
        replyUntilNanos = Math.max(untilNanos, context.nanos + Coordinator.GRACE.toNanos());
    }

    boolean isFinished() {
        return isFinished;
    }

    /// Reports the result, unless there is one already.
    void finish(CallResult result) {
        if (!isFinished) {
            isFinished = true;
            context.emit(new CoordinationEffect.Finished(id, result));
        }
    }

    /// Reports a failure: as refused only if the call certainly has no effect.
    void fail(CallResult.Refused cause) {
        finish(mayHaveEffect ? new CallResult.InDoubt(cause.outcome().sentence()) : cause);
    }

    /// Fails the call if its limit has passed.
    ///
    /// @return whether it has a result
    boolean expire() {
        if (!isFinished && context.isDue(untilNanos)) {
            fail(TIMED_OUT);
        }
        return isFinished;
    }
}

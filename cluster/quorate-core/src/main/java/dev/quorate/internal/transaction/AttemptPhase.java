package dev.quorate.internal.transaction;

import java.util.Iterator;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The phase of a [RunningAttempt], with the state that exists only in that phase.
///
/// ```text
/// Waiting ─► Locking ─► Running ─► Staging ─► Committing ─► Ended
///               ▲        │ ▲ │
///               │        ▼ │ └───► Confirming (no writes) ─► Ended
///               └──── Extending
/// ```
///
/// A body that writes ahead returns from `Staging` to `Running`. Any phase may end the attempt.
sealed interface AttemptPhase {
    /// One execution of the attempt's bodies.
    ///
    /// @param lastGrant the number of the last grant that the bodies have received
    record Run(long id, int lastGrant) {}

    /// A step that is sent until its group has applied it.
    final class Step {
        final TransactionEntry entry;
        final long sinceNanos;

        /// Whether the last request has failed, so that the next tick repeats it.
        boolean mustResend;

        /// Whether the group has committed the entry, and has yet to apply it.
        BooleanSupplier isApplying = () -> false;

        Step(TransactionEntry entry, long sinceNanos) {
            this.entry = entry;
            this.sinceNanos = sinceNanos;
        }
    }

    /// The backoff after an earlier attempt has not passed, so no lock is requested yet.
    record Waiting(long untilNanos) implements AttemptPhase {}

    /// The attempt waits for its first locks, and no body has run. It gives up the locks that older
    /// transactions request, which prevents deadlock (wound-wait).
    ///
    /// @param heldSinceNanos since when it has held some of them
    record Locking(long heldSinceNanos) implements AttemptPhase {}

    /// A phase in which the bodies have begun.
    sealed interface WithRun extends AttemptPhase {
        Run run();
    }

    /// The attempt holds all locks that it has requested, and the bodies run.
    record Running(Run run) implements WithRun {}

    /// A body waits for further locks. If the attempt must give one up meanwhile, the run is
    /// discarded.
    record Extending(Run run) implements WithRun {}

    /// Writes that do not fit the commit are stored under their locks, one step after the other.
    ///
    /// @param commit follows the last step; null if a body continues then
    record Staging(
            Run run,
            Step step,
            Iterator<TransactionEntry.Stage> rest,
            TransactionEntry.@Nullable Commit commit)
            implements WithRun {}

    /// An attempt without writes releases its locks. Each group must confirm that the lock was
    /// still held.
    record Confirming(Run run, int unconfirmed) implements WithRun {}

    /// The commit is sent, so only the home group's log has the outcome.
    record Committing(Run run, Step step) implements WithRun {}

    /// The transactions have their outcomes, or are queued for another attempt.
    record Ended() implements AttemptPhase {}
}

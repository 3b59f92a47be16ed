package dev.quorate.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.transaction.CoordinatorInput.Begin;
import dev.quorate.types.SlotSet;

/// A transaction at its coordinator, over all its attempts.
final class PendingTransaction {
    final Begin begin;
    final Age age;
    final long sinceNanos;

    /// Declared slots, and those that its body has used.
    SlotSet slots;

    int family;
    int readMillis;
    long deadlineNanos;
    long notBeforeNanos;

    /// Why it has not ended yet.
    String obstacle = "other transactions use its keys; see `quorate transactions`";

    PendingTransaction(Begin begin, Age age, long nowNanos) {
        this.begin = begin;
        this.age = age;
        sinceNanos = nowNanos;
        notBeforeNanos = nowNanos;
        slots = begin.slots();
        family = begin.family();
        readMillis = begin.readMillis();
        deadlineNanos = begin.deadlineNanos();
    }

    long id() {
        return begin.job();
    }

    boolean writes() {
        return readMillis == 0;
    }

    boolean sharesWith(PendingTransaction other) {
        return family != Begin.ALONE && family == other.family;
    }

    /// A snapshot waits only at the gates: in the queue it would hold back all later transactions.
    boolean isSnapshot() {
        return !writes() && family == Begin.ALONE;
    }

    boolean isLate(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    Outcome timedOut() {
        return new Outcome.Rejected(
                Code.TIMEOUT,
                Retry.LATER,
                /* leader= */ null,
                "the transaction has reached its deadline, and has no effect: " + obstacle);
    }
}

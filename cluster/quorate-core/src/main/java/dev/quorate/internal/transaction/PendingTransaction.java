package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.types.SlotSet;

/// A transaction at its coordinator, over all its attempts.
final class PendingTransaction {
    /// From this number on, the locks for undeclared slots are the likely cause of a timeout.
    private static final int MANY_EXTENSIONS = 20;

    /// Extensions that lock only the slots which the body uses.
    static final int NARROW_EXTENSIONS = 32;

    final Begin begin;

    final long sinceNanos;

    /// Declared locks, and the slots that its body has used.
    LockSet locks;

    Age age;
    int family;
    int readMillis;
    long deadlineNanos;
    long notBeforeNanos;

    /// Why it has not ended yet.
    Obstacle obstacle = new Obstacle("other transactions use its keys; see `quorate transactions`");

    /// What [PostponedTransactions] counts for it.
    int admittedSlots;

    private int extensions;

    PendingTransaction(Begin begin, Age age, long nowNanos) {
        this.begin = begin;
        this.age = age;
        sinceNanos = nowNanos;
        notBeforeNanos = nowNanos;
        locks = begin.locks();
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

    /// Its body uses further slots.
    void extend(SlotSet more) {
        locks = locks.union(LockSet.of(more));
        extensions++;
    }

    int extensions() {
        return extensions;
    }

    /// Whether its body has asked for further slots so often that it gets whole groups.
    boolean isWide() {
        return extensions > NARROW_EXTENSIONS;
    }

    boolean sharesWith(PendingTransaction other) {
        return family != Begin.ALONE && family == other.family;
    }

    /// A snapshot waits only at the gates: in the queue it would hold back all later transactions.
    boolean isSnapshot() {
        return !writes() && family == Begin.ALONE;
    }

    /// Whether it is a snapshot of all slots, and not a read that was taken out of its batch.
    boolean locksAll() {
        return isSnapshot() && begin.family() == Begin.ALONE;
    }

    boolean isLate(long nowNanos) {
        return nowNanos - deadlineNanos >= 0;
    }

    Outcome timedOut() {
        Obstacle last =
                extensions < MANY_EXTENSIONS
                        ? obstacle
                        : new Obstacle(
                                "it has locked undeclared keys %d times, with one replicated write each; declare them, or use fewer"
                                        .formatted(extensions));
        return new Outcome.Rejected(
                Code.TIMEOUT,
                Retry.LATER,
                /* leader= */ null,
                "the transaction has reached its deadline, and has no effect: " + last.sentence(),
                last.cause());
    }
}

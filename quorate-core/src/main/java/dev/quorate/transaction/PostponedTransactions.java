package dev.quorate.transaction;

import dev.quorate.effect.FairQueue;
import java.util.ArrayList;
import java.util.List;

/// Transactions that have released their locks because the node had no CPU for their bodies (rule
/// G1). Their callers take turns. The number that may start again in a round is halved after a
/// round with a postponement, and doubled after one without.
final class PostponedTransactions {
    static final long ROUND_NANOS = 100_000_000;

    private static final int FIRST_RATE = 256;
    private static final int RATE_MIN = 2;

    private final FairQueue<PendingTransaction> waiting = new FairQueue<>();
    private int rate = FIRST_RATE;
    private long roundEndNanos;
    private boolean hasPostponed;

    void postpone(PendingTransaction job, long nowNanos) {
        if (nowNanos - roundEndNanos >= 10 * ROUND_NANOS && waiting.isEmpty()) {
            rate = FIRST_RATE;
        }
        if (waiting.isEmpty()) {
            roundEndNanos = nowNanos + ROUND_NANOS;
        }
        hasPostponed = true;
        add(job);
    }

    /// Lets a new transaction wait if others of its caller do; returns whether it does.
    boolean offer(PendingTransaction job) {
        boolean waits = waiting.has(job.begin.caller());
        if (waits) {
            add(job);
        }
        return waits;
    }

    private void add(PendingTransaction job) {
        job.obstacle = "the node has no CPU time for its body; send fewer at a time";
        waiting.add(job.begin.caller(), job);
    }

    /// If a round has ended, removes and returns those that may start again, and the late ones.
    List<PendingTransaction> takeDue(long nowNanos) {
        if (waiting.isEmpty() || nowNanos - roundEndNanos < 0) {
            return List.of();
        }
        roundEndNanos = nowNanos + ROUND_NANOS;
        rate = Math.clamp(hasPostponed ? rate / 2 : 2L * rate, RATE_MIN, Short.MAX_VALUE);
        hasPostponed = false;
        List<PendingTransaction> due = new ArrayList<>();
        waiting.removeIf(job -> job.isLate(nowNanos) && due.add(job));
        for (int i = 0; i < rate && !waiting.isEmpty(); i++) {
            due.add(waiting.remove());
            waiting.endTurn();
        }
        return due;
    }
}

package dev.quorate.internal.node.transaction;

import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.transaction.CoordinatorInput;
import java.util.List;
import java.util.function.Consumer;

/// Decides how many bodies of a batch run, and tells the coordinator when one of them is slow, so
/// that the others do not spend their deadlines on it. Thread-safe.
final class BodyTurns {
    /// Time after which the remaining bodies wait for the next attempt, so that other nodes get
    /// their turn.
    private static final long BATCH_NANOS = 100_000_000;

    private static final long SLOW_NANOS_MAX = 1_000_000_000;

    private final Scheduler scheduler;
    private final int size;
    private final long sinceNanos;
    private int begun = 1;
    private boolean hasEnded;

    /// The first body begins.
    BodyTurns(
            long run,
            List<SubmittedJob<?, ?>> jobs,
            Scheduler scheduler,
            Consumer<CoordinatorInput> coordinator) {
        this.scheduler = scheduler;
        size = jobs.size();
        sinceNanos = scheduler.nanos();
        if (size > 1) {
            long limitNanos = Long.MAX_VALUE;
            for (SubmittedJob<?, ?> job : jobs) {
                limitNanos = Math.min(limitNanos, job.deadlineNanos - job.sinceNanos);
            }
            scheduler.after(
                    Math.clamp(limitNanos / 8, 2 * BATCH_NANOS, SLOW_NANOS_MAX),
                    () -> cut(run, coordinator));
        }
    }

    private synchronized void cut(long run, Consumer<CoordinatorInput> coordinator) {
        if (!hasEnded) {
            hasEnded = true;
            coordinator.accept(new CoordinatorInput.Slow(run, begun));
        }
    }

    /// A body has returned; returns whether the next one begins.
    synchronized boolean next() {
        hasEnded |= begun == size || scheduler.nanos() - sinceNanos >= BATCH_NANOS;
        begun++;
        return !hasEnded;
    }
}

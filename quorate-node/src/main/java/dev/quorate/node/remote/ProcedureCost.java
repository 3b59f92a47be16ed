package dev.quorate.node.remote;

import dev.quorate.node.Scheduler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The CPU time of one procedure's body, and how many calls of a client may therefore run at a time
/// (rule G1). Bodies that compute would otherwise hold their locks while they wait for a CPU.
/// Thread-safe.
final class ProcedureCost {
    /// The work that the running calls of a client may have for each CPU.
    private static final long WORK_NANOS = 50_000_000;

    /// What a body is taken to need before one has ended.
    private static final long FIRST_NANOS = 1_000_000;

    private final Scheduler scheduler;
    private final int processors;

    /// An exponential moving average; a lost update does no harm.
    private volatile long meanNanos = FIRST_NANOS;

    ProcedureCost(Scheduler scheduler) {
        this.scheduler = scheduler;
        processors = scheduler.processors();
    }

    /// Runs a body.
    <T extends @Nullable Object> T measure(Supplier<T> body) {
        long beforeNanos = scheduler.cpuNanos();
        try {
            return body.get();
        } finally {
            long known = meanNanos;
            meanNanos = known + (scheduler.cpuNanos() - beforeNanos - known) / 4;
        }
    }

    /// @param countedNanos the time after which a body that computes little is taken to wait
    SenderWindows.Limit limit(long countedNanos) {
        int runningMax = SenderWindows.RUNNING_MAX;
        long nanos = Math.max(1, meanNanos);
        return new SenderWindows.Limit(
                Math.clamp(
                        processors * WORK_NANOS / nanos,
                        Math.min(processors, runningMax),
                        runningMax),
                countedNanos + 4 * nanos);
    }
}

package dev.quorate.internal.raft;

/// The longest time for which a replica lately heard nothing from a leader that was still there.
final class LeaderSilence {
    /// Silence is remembered for one to two periods.
    private static final long PERIOD_NANOS = 15_000_000_000L;

    private long beganNanos;
    private long latestNanos;
    private long previousNanos;

    /// The leader was heard again.
    void ended(long nowNanos, long silentNanos) {
        forget(nowNanos);
        latestNanos = Math.max(latestNanos, silentNanos);
    }

    long longestNanos(long nowNanos) {
        forget(nowNanos);
        return Math.max(latestNanos, previousNanos);
    }

    private void forget(long nowNanos) {
        long periods = (nowNanos - beganNanos) / PERIOD_NANOS;
        if (periods != 0) {
            previousNanos = periods == 1 ? latestNanos : 0;
            latestNanos = 0;
            beganNanos = nowNanos;
        }
    }
}

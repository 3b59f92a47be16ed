package dev.quorate.internal.lane;

/// Limits the rate at which all workers of a node together read states for checks. Thread-safe.
final class ScanPace {
    private boolean isUsed;
    private long freeAtNanos;

    /// Books the time for a step that was done, and returns how long its worker must pause.
    synchronized long pauseAfter(long nowNanos, long stepNanos) {
        long pauseNanos = (isUsed ? Math.max(0, freeAtNanos - nowNanos) : 0) + stepNanos;
        isUsed = true;
        freeAtNanos = nowNanos + pauseNanos;
        return pauseNanos;
    }
}

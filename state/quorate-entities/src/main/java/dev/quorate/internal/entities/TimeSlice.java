package dev.quorate.internal.entities;

import java.util.function.LongSupplier;

/// The time for which handlers may keep a lane before its other work gets a turn (rule G1). A
/// handler that has begun is not cut off. The lane owns it.
final class TimeSlice {
    private static final long NANOS = 2_000_000;

    private final LongSupplier clock;
    private long usedNanos;
    private long startedNanos;

    TimeSlice(LongSupplier clock) {
        this.clock = clock;
    }

    boolean isUsed() {
        return usedNanos >= NANOS;
    }

    /// Work begins.
    void start() {
        startedNanos = clock.getAsLong();
    }

    /// Counts the time since [#start], or since the last call of this method.
    void count() {
        long nowNanos = clock.getAsLong();
        usedNanos += nowNanos - startedNanos;
        startedNanos = nowNanos;
    }

    /// Work was detached, after many slices' time.
    void exhaust() {
        usedNanos = NANOS;
    }

    void renew() {
        usedNanos = 0;
    }
}

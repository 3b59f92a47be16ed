package dev.quorate.internal.rows.engine;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// Counts the stalls of an engine: periods in which at least one write waits for flushes or
/// compactions. Times include a stall that has not ended. Thread-safe.
public final class WriteStalls {
    /// Property of the engine: the number of stalls.
    public static final String COUNT = "quorate.write-stalls";

    /// Property of the engine: the duration of all stalls.
    public static final String MILLIS = "quorate.write-stall-millis";

    /// Property of the engine: the duration of the current series of stalls, without the pauses
    /// between them; 0 if there is none.
    public static final String SERIES_MILLIS = "quorate.write-stall-series-millis";

    /// A pause of this length ends a series.
    private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final LongSupplier clock;
    private int waiting;
    private long count;
    private long totalNanos;
    private long totalBeforeSeriesNanos;
    private long changedNanos;
    private long warnedNanos;

    /// @param clock monotonic, in nanoseconds
    WriteStalls(LongSupplier clock) {
        this.clock = clock;
        changedNanos = clock.getAsLong();
        warnedNanos = changedNanos - WARNING_INTERVAL_NANOS;
    }

    /// A write begins to wait; [#end] must follow.
    ///
    /// @return whether to log it, which is so once a minute
    synchronized boolean begin() {
        long now = advance();
        if (waiting++ == 0) {
            count++;
        }
        changedNanos = now;
        if (now - warnedNanos < WARNING_INTERVAL_NANOS) {
            return false;
        }
        warnedNanos = now;
        return true;
    }

    synchronized void end() {
        var _ = advance();
        waiting--;
    }

    /// One of the properties above; empty for another name.
    synchronized OptionalLong property(String name) {
        var _ = advance();
        return switch (name) {
            case COUNT -> OptionalLong.of(count);
            case MILLIS -> OptionalLong.of(totalNanos / 1_000_000);
            case SERIES_MILLIS ->
                    OptionalLong.of((totalNanos - totalBeforeSeriesNanos) / 1_000_000);
            default -> OptionalLong.empty();
        };
    }

    /// Brings the sums up to the present time, and returns it.
    private long advance() {
        long now = clock.getAsLong();
        if (waiting > 0) {
            totalNanos += now - changedNanos;
            changedNanos = now;
        } else if (now - changedNanos >= PAUSE_NANOS) {
            totalBeforeSeriesNanos = totalNanos;
        }
        return now;
    }
}

package dev.quorate.node;

import java.util.List;

/// How long requests and forced writes took since the node started, for operators. Immutable.
///
/// @param writes from the call of a write until its outcome
/// @param reads the same for reads; a query that waits for a change counts with its wait
/// @param forces each `fdatasync` of the journal
public record NodeDurations(Histogram writes, Histogram reads, Histogram forces) {
    /// Longest duration of each bucket, in nanoseconds; a further bucket has all longer ones.
    public static final List<Long> BOUNDS_NANOS =
            List.of(
                    100_000L,
                    250_000L,
                    500_000L,
                    1_000_000L,
                    2_500_000L,
                    5_000_000L,
                    10_000_000L,
                    25_000_000L,
                    50_000_000L,
                    100_000_000L,
                    250_000_000L,
                    500_000_000L,
                    1_000_000_000L,
                    2_500_000_000L,
                    10_000_000_000L);

    /// What is timed.
    public enum Operation {
        WRITE,
        READ,
        FSYNC
    }

    /// Durations, counted in buckets.
    ///
    /// @param counts one for each of [#BOUNDS_NANOS], and one for longer durations
    /// @param sumNanos sum of all durations
    public record Histogram(List<Long> counts, long sumNanos) {
        public Histogram {
            counts = List.copyOf(counts);
        }
    }
}

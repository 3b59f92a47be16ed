package dev.quorate.internal.check;

/// When a node compares the replicas of the groups that it leads without a request.
///
/// @param statesNanos interval of the comparisons of states; 0 for none
/// @param startNanos monotonic time at which the node started
public record CheckSchedule(long statesNanos, long startNanos) {
    private static final long RESULTS_NANOS = 5_000_000_000L;

    /// A node that has just started needs its disk and CPU to catch up.
    private static final long WARM_UP_NANOS = 600_000_000_000L;

    /// Interval of the comparisons of results.
    public long resultsNanos() {
        return statesNanos == 0 ? RESULTS_NANOS : Math.min(RESULTS_NANOS, statesNanos / 2 + 1);
    }

    /// Monotonic time before which no states are compared.
    long firstNanos() {
        return startNanos + Math.min(statesNanos, WARM_UP_NANOS);
    }
}

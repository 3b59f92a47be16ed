package dev.quorate.internal.raft;

/// Measures, by sampling, how long pending work has made no progress. A pause of the process counts
/// as one interval: the work could not go on either.
public final class StallTimer {
    private final long intervalNanosMax;
    private boolean wasPending;
    private long lastProgress;
    private long sampledNanos;
    private long stalledNanos;

    /// @param intervalNanosMax longest time between two samples of a process that runs
    public StallTimer(long intervalNanosMax) {
        this.intervalNanosMax = intervalNanosMax;
    }

    /// Takes a sample.
    ///
    /// @param progress changes whenever some work is completed
    /// @return for how many nanoseconds the same work has been pending
    public long sample(long nowNanos, boolean isPending, long progress) {
        boolean isSame = isPending && wasPending && progress == lastProgress;
        stalledNanos =
                isSame ? stalledNanos + Math.min(nowNanos - sampledNanos, intervalNanosMax) : 0;
        wasPending = isPending;
        lastProgress = progress;
        sampledNanos = nowNanos;
        return stalledNanos;
    }
}

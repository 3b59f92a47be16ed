package dev.quorate.internal.core;

import dev.quorate.internal.raft.DiskState;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.StallTimer;

/// Derives the state of the journal's disk from the time for which no write has completed (ADR 74).
/// All groups share the journal, so one group's write shows the state for idle ones, too.
final class DiskWatch {
    /// Quarters of the election timeout.
    private static final int SLOW_QUARTERS = 5;

    private static final int STALLED_QUARTERS = 10;
    private static final int HUNG_QUARTERS = 50;

    /// Short election timeouts do not make the probes fail sooner.
    private static final long HUNG_NANOS_MIN = 5_000_000_000L;

    private final long heartbeatNanos;
    private final long electionNanos;
    private final StallTimer timer;
    private DiskState state = DiskState.FAST;
    private boolean isWriting;
    private long completions;
    private long sampleAtNanos;
    private long slowUntilNanos;

    DiskWatch(RaftConfig.Timing timing) {
        heartbeatNanos = timing.heartbeat().toNanos();
        electionNanos = timing.election().toNanos();
        timer = new StallTimer(2 * heartbeatNanos);
    }

    DiskState state() {
        return state;
    }

    /// A write was handed to the journal.
    void writing(long nowNanos) {
        if (!isWriting) {
            isWriting = true;
            sample(nowNanos);
        }
    }

    /// Writes have completed.
    ///
    /// @param hasMore whether others are pending
    void completed(long nowNanos, boolean hasMore) {
        completions++;
        isWriting = hasMore;
        sample(nowNanos);
    }

    /// The earlier of `otherNanos` and the time at which [#wakeup] is due.
    long earlierNanos(long otherNanos) {
        return needsSamples() && sampleAtNanos - otherNanos < 0 ? sampleAtNanos : otherNanos;
    }

    void wakeup(long nowNanos) {
        if (needsSamples() && nowNanos - sampleAtNanos >= 0) {
            sample(nowNanos);
        }
    }

    private boolean needsSamples() {
        return isWriting || state != DiskState.FAST;
    }

    private void sample(long nowNanos) {
        sampleAtNanos = nowNanos + heartbeatNanos;
        long stalledNanos = timer.sample(nowNanos, isWriting, completions);
        if (stalledNanos >= electionNanos * SLOW_QUARTERS / 4) {
            slowUntilNanos = nowNanos + electionNanos * DiskState.REMEMBERED_TIMEOUTS;
            state = after(stalledNanos);
        } else if (state != DiskState.FAST) {
            state = nowNanos - slowUntilNanos < 0 ? DiskState.SLOW : DiskState.FAST;
        }
    }

    private DiskState after(long stalledNanos) {
        if (stalledNanos >= Math.max(HUNG_NANOS_MIN, electionNanos * HUNG_QUARTERS / 4)) {
            return DiskState.HUNG;
        }
        return stalledNanos >= electionNanos * STALLED_QUARTERS / 4
                ? DiskState.STALLED
                : DiskState.SLOW;
    }
}

package dev.quorate.internal.raft;

/// Measures how long the journal takes to make a write of a replica durable. Election timeouts are
/// extended by this time, because each step of an election ends with a write.
final class DiskPace {
    /// Two forces of 2 s: the one in progress when the write arrived, and its own. A longer time
    /// means that the process was suspended, not that the disk is slow.
    private static final long NANOS_MAX = 4_000_000_000L;

    private long nanos;
    private long measuredTicket = -1;
    private long sinceNanos;

    /// Starts to measure a write that was handed to the journal, unless another one is being
    /// measured.
    void writing(long ticket, long nowNanos) {
        if (measuredTicket < 0) {
            measuredTicket = ticket;
            sinceNanos = nowNanos;
        }
    }

    /// Ends the measurement if it was of a write up to `ticket`: these are durable now.
    void persisted(long ticket, long nowNanos) {
        if (measuredTicket >= 0 && measuredTicket <= ticket) {
            nanos = Math.clamp(nowNanos - sinceNanos, 0, NANOS_MAX);
            measuredTicket = -1;
        }
    }

    /// Duration of the latest measured write, in nanoseconds. Not an average: in a group with few
    /// writes, that would keep the effect of a slow moment for a long time.
    long nanos() {
        return nanos;
    }
}

package dev.quorate.internal.node.call.view;

/// Measures how long one snapshot may have stopped writers, and decides the pause after it: the
/// snapshots of all nodes together get a tenth of the time. Thread-safe.
public final class SnapshotPace {
    private static final int PARTS = 10;

    /// After this time a waiting writer ends a read lock; it doubles with each retry. So a longer
    /// wait, such as for an election, has not stopped writers.
    private static final long GRANT_NANOS = 250_000_000;

    private static final long GRANT_NANOS_MAX = 4_000_000_000L;

    private final long sinceNanos;
    private long grantNanos = GRANT_NANOS;
    private long runNanos;
    private long heldNanos;

    public SnapshotPace(long sinceNanos) {
        this.sinceNanos = sinceNanos;
    }

    /// A run has held all locks for this long.
    public synchronized void ran(long nanos) {
        runNanos += nanos;
        heldNanos += Math.min(nanos, grantNanos);
        grantNanos = Math.min(2 * grantNanos, GRANT_NANOS_MAX);
    }

    /// When this node may begin its next snapshot.
    ///
    /// @param nodes how many take snapshots
    public synchronized long nextNanos(long nowNanos, int nodes) {
        long lockingNanos = Math.clamp(nowNanos - sinceNanos - runNanos, 0, GRANT_NANOS);
        return nowNanos + (heldNanos + lockingNanos) * ((long) PARTS * nodes - 1);
    }
}

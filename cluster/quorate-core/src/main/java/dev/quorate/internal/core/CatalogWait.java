package dev.quorate.internal.core;

/// Decides when a leader hands over because its node's appliers keep writes waiting (rule H3).
final class CatalogWait {
    private static final long WAIT_NANOS = 2_000_000_000;

    /// If the appliers of all nodes are stuck, the leadership circles at most this fast.
    private static final long PAUSE_NANOS = 10_000_000_000L;

    private long awaitedIndex;
    private long dueNanos;

    /// A write waits for a committed entry of the catalog.
    ///
    /// @return whether the leader hands over now
    boolean handsOver(long requiredIndex, long reachedIndex, long nowNanos) {
        if (awaitedIndex <= reachedIndex) {
            awaitedIndex = requiredIndex;
            dueNanos = nowNanos + WAIT_NANOS;
        }
        if (nowNanos - dueNanos < 0) {
            return false;
        }
        dueNanos = nowNanos + PAUSE_NANOS;
        return true;
    }
}

package dev.quorate.internal.node.coordination;

import java.util.function.LongSupplier;

/// The writes under one lease. Each expires before the lease, and the lease is given back only when
/// none can take effect any more (rule H3). Thread-safe.
public final class LeasedWrites {
    /// A write expires by the clock of its group's leader, which may be so far behind this node's.
    public static final long SKEW_NANOS = 2_000_000_000;

    private final LongSupplier leftNanos;
    private final Runnable release;
    private int undecided;
    private boolean isClosed;

    /// @param leftNanos how long the lease stays valid unless it is renewed
    /// @param release gives it back; may block, and may run again
    public LeasedWrites(LongSupplier leftNanos, Runnable release) {
        this.leftNanos = leftNanos;
        this.release = release;
    }

    /// Begins a write, which [#end] ends.
    ///
    /// @return the time after which it must expire; 0 if it may not begin
    public long begin() {
        long lifeNanos = leftNanos.getAsLong() - SKEW_NANOS;
        synchronized (this) {
            if (isClosed || lifeNanos <= 0) {
                return 0;
            }
            undecided++;
            return lifeNanos;
        }
    }

    /// A write was applied or rejected, or has expired.
    ///
    /// @return whether the caller must call [#close] again, on a thread that may block
    public synchronized boolean end() {
        return --undecided == 0 && isClosed;
    }

    /// Whether the holder has given the lease back.
    public synchronized boolean isClosed() {
        return isClosed;
    }

    /// Refuses further writes, and gives the lease back unless one is undecided.
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (undecided > 0) {
                return;
            }
        }
        release.run();
    }
}

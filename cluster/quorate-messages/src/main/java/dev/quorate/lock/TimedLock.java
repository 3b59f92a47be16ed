package dev.quorate.lock;

import java.time.Duration;

/// A lock that ends at a time of the cluster's clock, whether or not its holder still runs.
/// Thread-safe.
public interface TimedLock {
    /// The fencing token; see [FencedLock#token].
    long token();

    /// Lets the lock end this long from now; zero releases it. An interrupt does not cancel that.
    ///
    /// @return false if it has ended already
    boolean keepFor(Duration time);
}

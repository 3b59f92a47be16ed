package dev.quorate.lock;

import java.util.concurrent.CompletableFuture;

/// A lock that is held until it is closed, or lost. Thread-safe.
public interface FencedLock extends AutoCloseable {
    /// The fencing token: every later holder gets a higher one. A resource that refuses requests
    /// with a lower token than it has seen is safe even from a holder that was paused.
    long token();

    /// Whether the lock is certainly held now.
    boolean isHeld();

    /// Completes when the lock was lost or released. It may be polled: after many calls without a
    /// callback, callers get shared futures, of which only a `copy()` can be cancelled.
    CompletableFuture<Void> lost();

    /// Releases the lock.
    @Override
    void close();
}

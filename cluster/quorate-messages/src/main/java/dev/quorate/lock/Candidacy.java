package dev.quorate.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A place in an election, until it is closed or lost. Thread-safe.
public interface Candidacy extends AutoCloseable {
    /// Waits until this candidate leads.
    ///
    /// @return false if the limit has passed, or it cannot be elected any more ([#lost])
    boolean awaitElected(Duration limit) throws InterruptedException;

    /// Whether this candidate certainly leads now.
    boolean isLeader();

    /// The fencing token: every later leader has a higher one.
    long token();

    /// Completes when this candidate does not lead any more and will not be elected.
    CompletableFuture<Void> lost();

    /// Resigns.
    @Override
    void close();
}

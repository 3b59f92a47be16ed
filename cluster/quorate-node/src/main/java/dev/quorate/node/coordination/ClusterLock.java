package dev.quorate.node.coordination;

import dev.quorate.lock.FencedLock;
import java.util.concurrent.CompletableFuture;

/// A lock that this client holds until it is closed, or lost.
public final class ClusterLock implements FencedLock, AutoCloseable {
    private final HeldClaim claim;

    ClusterLock(HeldClaim claim) {
        this.claim = claim;
    }

    /// The fencing token: every later holder gets a higher one. A resource that refuses requests
    /// with a lower token than it has seen is safe even from a holder that was paused and does not
    /// know that it has lost the lock.
    @Override
    public long token() {
        return claim.use().value();
    }

    /// Whether the lock is certainly held now. It can be lost when group 0 does not answer for ten
    /// seconds.
    @Override
    public boolean isHeld() {
        return !claim.isLost() && claim.use().isHeld();
    }

    /// Completes when the lock was lost or released.
    @Override
    public CompletableFuture<Void> lost() {
        return claim.use().lost.future();
    }

    /// Releases the lock.
    @Override
    public void close() {
        claim.close();
    }

    @Override
    public String toString() {
        return claim.toString();
    }
}

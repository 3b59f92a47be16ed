package dev.quorate.node.coordination;

import dev.quorate.lock.Candidacy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// A client that stands for election, until it is closed or lost.
public final class Candidate implements Candidacy, AutoCloseable {

    private final HeldClaim claim;

    Candidate(HeldClaim claim) {
        this.claim = claim;
    }

    /// Waits until this candidate leads.
    ///
    /// @return false if the limit has passed, or it cannot be elected any more ([#lost])
    @Override
    public boolean awaitElected(Duration limit) throws InterruptedException {
        return !claim.isLost() && claim.use().awaitFirst(limit) && !claim.isLost();
    }

    /// Whether this candidate certainly leads now.
    @Override
    public boolean isLeader() {
        return claim.use().isFirst() && !claim.isLost();
    }

    /// The fencing token: every later leader has a higher one ([ClusterLock#token]).
    @Override
    public long token() {
        return claim.use().value();
    }

    /// Completes when this candidate does not lead any more and will not be elected: stand again.
    @Override
    public CompletableFuture<Void> lost() {
        return claim.use().lost.future();
    }

    /// Resigns.
    @Override
    public void close() {
        claim.close();
    }
}

package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.lock.Holders;
import dev.quorate.internal.node.coordination.CallHandle;
import dev.quorate.internal.node.coordination.HoldingEvent;
import dev.quorate.node.RejectedException;
import java.util.concurrent.CompletableFuture;

/// A lock or a candidacy of this node, as one of its [Holders]. Thread-safe.
final class HeldClaim implements Holders.Claim {
    private final CallHandle place;
    private final Holders holders;
    private final String label;
    private final Thread owner = Thread.currentThread();
    private volatile boolean isShared;

    private HeldClaim(CallHandle place, Holders holders, String label) {
        this.place = place;
        this.holders = holders;
        this.label = label;
    }

    /// Gives a holding to the calling thread.
    ///
    /// @throws RejectedException if the node stops
    static HeldClaim of(CallHandle place, Holders holders, String label) {
        HeldClaim claim = new HeldClaim(place, holders, label);
        if (!holders.add(claim, claim.owner)) {
            place.release();
            throw new RejectedException(
                    new Outcome.Rejected(
                            Outcome.Code.STOPPING,
                            Outcome.Retry.NEVER,
                            /* leader= */ null,
                            "the node is stopping"));
        }
        return claim;
    }

    /// The holding, for a call of the application.
    CallHandle use() {
        if (!owner.equals(Thread.currentThread())) {
            isShared = true;
        }
        return place;
    }

    @Override
    public boolean isShared() {
        return isShared;
    }

    @Override
    public boolean isLost() {
        return place.lost.hasHappened();
    }

    @Override
    public boolean isFirst() {
        return !isLost() && place.isFirst();
    }

    @Override
    public boolean isWatched() {
        return place.lost.isWatched();
    }

    @Override
    public CompletableFuture<?> reportLoss() {
        if (place.lost.fire()) {
            place.lost.awaitDelivery(System.nanoTime() + HoldingEvent.DELIVERY_NANOS_MAX);
        }
        return CompletableFuture.completedFuture(null);
    }

    void close() {
        place.release();
        holders.remove(this);
    }

    @Override
    public String toString() {
        return label;
    }
}

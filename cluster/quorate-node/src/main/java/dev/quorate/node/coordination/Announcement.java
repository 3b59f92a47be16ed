package dev.quorate.node.coordination;

import dev.quorate.internal.node.coordination.CallHandle;
import java.util.concurrent.CompletableFuture;

/// The announcement of an instance of a service; withdrawn when it is closed, or the node is lost.
public final class Announcement implements AutoCloseable {
    private final CallHandle place;

    Announcement(CallHandle place) {
        this.place = place;
    }

    /// Completes when the announcement was withdrawn, also because this node was cut off: announce
    /// again.
    public CompletableFuture<Void> lost() {
        return place.lost.future();
    }

    @Override
    public void close() {
        place.release();
    }
}

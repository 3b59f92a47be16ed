package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.BulkOptions;
import dev.quorate.internal.transport.BulkRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Shared state of all transfers that a node serves: the server, and the limits of their number and
/// rate. Thread-safe.
public final class BulkService {
    private final BulkOptions options;
    private final Pacer pacer;
    private final Semaphore room;
    private final AtomicReference<BulkLinks.@Nullable Server> server = new AtomicReference<>();
    private final Set<ServedTransfer> active = ConcurrentHashMap.newKeySet();

    BulkService(BulkOptions options) {
        this.options = options;
        this.pacer = new Pacer(options.bytesPerSecond(), System.nanoTime());
        this.room = new Semaphore(options.servedMax());
    }

    BulkOptions options() {
        return options;
    }

    Pacer pacer() {
        return pacer;
    }

    void serve(BulkLinks.Server answering) {
        server.set(answering);
    }

    /// Opens the data that a peer requests; may block.
    BulkLinks.BulkSource open(NodeId peer, Bytes request, long offset)
            throws BulkRefused, IOException {
        BulkLinks.Server answering = server.get();
        if (answering == null) {
            throw new BulkRefused(
                    BulkFailure.Code.NOT_FOUND,
                    Retry.LATER,
                    "this node does not serve transfers yet");
        }
        return answering.open(peer, request, offset);
    }

    /// Registers a transfer; false if the limit is reached.
    boolean enter(ServedTransfer serving) {
        return room.tryAcquire() && active.add(serving);
    }

    void leave(ServedTransfer serving) {
        if (active.remove(serving)) {
            room.release();
        }
    }

    /// Ends transfers to nodes that are not peers any more.
    void peers(Set<NodeId> peers) {
        for (ServedTransfer serving : active) {
            if (!peers.contains(serving.peer())) {
                serving.gone(serving.peer() + " is not a peer of this node");
            }
        }
    }

    /// Ends all transfers.
    void close() {
        for (ServedTransfer serving : active) {
            serving.gone("this node is shutting down");
        }
    }
}

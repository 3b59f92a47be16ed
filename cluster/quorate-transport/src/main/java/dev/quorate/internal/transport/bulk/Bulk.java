package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.BulkOptions;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.transport.link.PeerListener;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// [BulkLinks] over QUIC or TCP, on a separate port and separate event loops, with the same checks
/// as the links.
public final class Bulk implements BulkLinks, Acceptor.Handler {
    /// Streams that a peer may open beyond the served transfers: a refusal needs a stream too.
    private static final int STREAMS_EXTRA = 32;

    /// Opens the port on which transfers are served.
    @FunctionalInterface
    public interface Opening {
        /// Opens the port.
        ///
        /// @param streamsMax streams or connections for transfers that a peer may open
        PeerListener open(Acceptor.Handler handler, BulkService service, int streamsMax);
    }

    private final BulkOptions options;
    private final Function<NodeId, @Nullable InetSocketAddress> where;
    private final BulkService service;
    private final FetchConnections fetching;
    private final PeerListener server;
    private final Semaphore room;
    private volatile boolean closed;

    /// @param where returns the address on which a peer serves transfers, or null if unknown;
    ///   called on the event loop
    /// @param fetching connections for fetching; ended together with this, or if the constructor
    ///   fails
    public Bulk(
            BulkOptions options,
            Function<NodeId, @Nullable InetSocketAddress> where,
            FetchConnections fetching,
            Opening opening) {
        this.options = options;
        this.where = where;
        this.service = new BulkService(options);
        this.fetching = fetching;
        this.room = new Semaphore(options.fetchedMax());
        try {
            this.server = opening.open(this, service, options.servedMax() + STREAMS_EXTRA);
        } catch (RuntimeException e) {
            fetching.end();
            throw e;
        }
    }

    /// The port on which transfers are served.
    public int port() {
        return server.address().getPort();
    }

    @Override
    public void serve(Server answering) {
        service.serve(answering);
    }

    @Override
    public Transfer fetch(NodeId from, Bytes request, long offset, Sink sink) {
        if (request.length() > REQUEST_BYTES_MAX || offset < 0) {
            throw new IllegalArgumentException(
                    "a request of " + request.length() + " bytes from offset " + offset);
        }
        boolean entered = room.tryAcquire();
        BulkFetch fetch =
                new BulkFetch(
                        from,
                        request,
                        offset,
                        sink,
                        options,
                        () -> {
                            if (entered) {
                                room.release();
                            }
                        });
        fetch.start();
        if (!entered) {
            fetch.fail(
                    new BulkFailure(
                            BulkFailure.Code.BUSY,
                            Retry.LATER,
                            "this node already fetches " + options.fetchedMax() + " transfers"));
            return fetch;
        }
        try {
            fetching.loop().execute(() -> begin(from, fetch));
        } catch (RejectedExecutionException e) {
            fetch.fail(stopping());
        }
        return fetch;
    }

    /// Ends transfers with removed peers, and checks all certificates against the pins again. From
    /// any thread.
    public void peers(Set<NodeId> peers) {
        service.peers(peers);
        server.acceptor().peers(peers);
        fetching.loop().execute(() -> fetching.peers(peers));
    }

    /// Checks all certificates against the current pins and roots. From any thread.
    public void verifyAgain() {
        server.acceptor().verifyAgain();
        fetching.loop().execute(fetching::verifyAgain);
    }

    /// Ends all transfers and releases the port; blocks for a few seconds at most.
    public void close() {
        closed = true;
        service.close();
        fetching.loop().execute(() -> fetching.closeAll("this node is shutting down"));
        fetching.end();
        server.close();
    }

    /// Every accepted peer may fetch, so there is nothing to do.
    @Override
    public void peerConnected(Hello hello, SocketAddress from) {}

    @Override
    public void received(NodeId from, ByteBuffer frame) throws Refused {
        throw new Refused(
                RefusalCode.PROTOCOL_ERROR, "unexpected frame on a connection for transfers");
    }

    private void begin(NodeId peer, BulkFetch fetch) {
        InetSocketAddress address = where.apply(peer);
        if (closed) {
            fetch.fail(stopping());
        } else if (address == null) {
            fetch.fail(
                    new BulkFailure(
                            BulkFailure.Code.LINK,
                            Retry.LATER,
                            "no link to " + peer + " at the moment, or it serves no transfers"));
        } else {
            fetching.begin(peer, address, fetch);
        }
    }

    private static BulkFailure stopping() {
        return new BulkFailure(
                BulkFailure.Code.STOPPING, Retry.NEVER, "this node is shutting down");
    }
}

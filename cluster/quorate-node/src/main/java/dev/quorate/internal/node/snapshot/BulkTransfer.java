package dev.quorate.internal.node.snapshot;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.BulkRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Transfers snapshots over the bulk connections. Created before the links, because lanes that use
/// it start earlier; until [#attach], every fetch fails with [Retry#LATER].
///
/// Thread-safe.
public final class BulkTransfer implements SnapshotTransfer {
    private @Nullable BulkLinks bulk;
    private @Nullable Server server;

    /// Sets the open links.
    public synchronized void attach(BulkLinks links) {
        bulk = links;
        if (server != null) {
            links.serve(serving(server));
        }
    }

    @Override
    public synchronized void serve(Server answering) {
        server = answering;
        if (bulk != null) {
            bulk.serve(serving(answering));
        }
    }

    @Override
    public Running fetch(NodeId from, Bytes request, long offset, Sink sink) {
        BulkLinks links;
        synchronized (this) {
            links = bulk;
        }
        if (links == null) {
            sink.failed(Retry.LATER, "the links of this node are not open yet");
            return () -> {};
        }
        return links.fetch(from, request, offset, new Arriving(sink))::cancel;
    }

    private static BulkLinks.Server serving(Server server) {
        return (peer, request, offset) -> {
            try {
                return new Leaving(server.open(peer, request, offset));
            } catch (NotServed none) {
                throw new BulkRefused(
                        BulkFailure.Code.NOT_FOUND, Retry.LATER, String.valueOf(none.getMessage()));
            }
        };
    }

    /// Snapshot bytes sent to a peer.
    private record Leaving(Source source) implements BulkLinks.BulkSource {
        @Override
        public int read(ByteBuffer into) throws IOException {
            return source.read(into);
        }

        @Override
        public void close() throws IOException {
            source.close();
        }
    }

    /// Snapshot bytes received from a peer. The sink checks the digest.
    private record Arriving(Sink sink) implements BulkLinks.Sink {
        @Override
        public void chunk(long offset, ByteBuffer bytes) throws IOException {
            sink.chunk(offset, bytes);
        }

        @Override
        public void done(long totalBytes) {
            sink.done();
        }

        @Override
        public void failed(BulkFailure failure) {
            sink.failed(failure.retry(), failure.sentence());
        }
    }
}

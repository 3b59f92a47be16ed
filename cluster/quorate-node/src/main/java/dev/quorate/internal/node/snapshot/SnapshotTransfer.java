package dev.quorate.internal.node.snapshot;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Transfers the content of snapshots between nodes. The receiver pulls, starting at any offset.
public interface SnapshotTransfer {
    /// Starts to fetch a snapshot. The sink receives its bytes and the result. Does not block.
    Running fetch(NodeId from, Bytes request, long offset, Sink sink);

    /// Sets the server for requests of peers.
    void serve(Server server);

    /// A transfer in progress.
    @FunctionalInterface
    interface Running {
        /// Cancels the transfer; the sink gets [Sink#failed] unless the transfer has already ended.
        void cancel();
    }

    /// Receives a transfer, on one thread at a time; may block. Ends with exactly one of [#done]
    /// and [#failed].
    interface Sink {
        /// The next bytes, without gaps; the buffer is valid only during the call.
        ///
        /// @throws IOException if the bytes cannot be written: the transfer fails
        void chunk(long offset, ByteBuffer bytes) throws IOException;

        /// All bytes were received.
        void done();

        /// The transfer ended early; the bytes received so far are valid.
        void failed(Retry retry, String why);
    }

    /// Serves snapshots to peers.
    @FunctionalInterface
    interface Server {
        /// Opens the requested snapshot; may block.
        ///
        /// @throws NotServed if this node does not have it
        /// @throws IOException if it cannot be read
        Source open(NodeId peer, Bytes request, long offset) throws NotServed, IOException;
    }

    /// The bytes of a snapshot to send. Used by one thread.
    interface Source extends Closeable {
        /// Reads some of the next bytes, at least one; may block.
        ///
        /// @return the number of bytes, or -1 at the end
        int read(ByteBuffer into) throws IOException;
    }

    /// This node does not have the requested snapshot.
    final class NotServed extends Exception {
        private static final long serialVersionUID = 1L;

        NotServed(String sentence) {
            super(sentence);
        }
    }
}

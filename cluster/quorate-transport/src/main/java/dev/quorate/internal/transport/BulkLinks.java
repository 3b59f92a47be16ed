package dev.quorate.internal.transport;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Bulk transfers between peers, such as snapshots. They use a separate port, connections and event
/// loops, so that they do not delay the traffic of [Links].
///
/// The receiver pulls: it sends a request, which the transport does not interpret, and the offset
/// of the first byte. An interrupted transfer is resumed with a new request at a later offset. The
/// bytes in flight are limited, so the slower side sets the pace.
///
/// All methods may be called from any thread and never block.
public interface BulkLinks {
    /// Longest request, in bytes.
    int REQUEST_BYTES_MAX = 4096;

    /// Longest chunk, in bytes.
    int CHUNK_BYTES_MAX = 32 << 10;

    /// Largest number of bytes in flight at the beginning of a transfer.
    int WINDOW_BYTES = 128 << 10;

    /// The window doubles up to this size while the receiver has to wait for data, as on a long
    /// link.
    int WINDOW_BYTES_MAX = 4 << 20;

    /// Starts to fetch from a peer. The sink receives the data and the end of the transfer.
    ///
    /// @param request identifies the data, at most [#REQUEST_BYTES_MAX] bytes
    /// @param offset number of bytes that are already stored: the first chunk begins here
    /// @throws IllegalArgumentException if the request is too long or the offset negative
    Transfer fetch(NodeId from, Bytes request, long offset, Sink sink);

    /// Sets the server for peers' requests. Before that, requests are refused with a later retry.
    void serve(Server server);

    /// A transfer under way.
    interface Transfer {
        /// Ends the transfer on both sides. Calls [Sink#failed] unless the transfer had already
        /// ended.
        void cancel();
    }

    /// Receives the data of a transfer. Called on one thread per transfer, and may block: no more
    /// data is requested until it returns. The last call is either [#done] or [#failed].
    interface Sink {
        /// Receives the next bytes, without gaps; the buffer is valid only during the call.
        ///
        /// @param offset position of the bytes
        /// @throws IOException if they cannot be stored: the transfer fails
        void chunk(long offset, ByteBuffer bytes) throws IOException;

        /// All data has arrived.
        ///
        /// @param totalBytes total length, including the part before the first offset
        /// @throws IOException if the data cannot be stored; no further calls follow
        void done(long totalBytes) throws IOException;

        /// The transfer ended early. Chunks received so far are valid: resume after them, or start
        /// again.
        void failed(BulkFailure failure);
    }

    /// Serves the requests of peers.
    @FunctionalInterface
    interface Server {
        /// Opens the requested data. May block, but not for longer than the idle timeout.
        ///
        /// @param peer the requesting node, verified by its certificate
        /// @param offset first byte to send
        /// @throws BulkRefused if the peer cannot have the data
        /// @throws IOException if the data cannot be read
        BulkSource open(NodeId peer, Bytes request, long offset) throws BulkRefused, IOException;
    }

    /// Data to send. Used by one thread.
    interface BulkSource extends Closeable {
        /// Reads at least one byte into the buffer, unless it is full; may block.
        ///
        /// @return number of bytes, or -1 at the end
        int read(ByteBuffer into) throws IOException;
    }
}

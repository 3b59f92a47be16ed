package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.BulkRefused;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.bulk.BulkFrames.Chunk;
import dev.quorate.internal.transport.bulk.BulkFrames.Credit;
import dev.quorate.internal.transport.bulk.BulkFrames.Done;
import dev.quorate.internal.transport.bulk.BulkFrames.Failed;
import dev.quorate.internal.transport.bulk.BulkFrames.Frame;
import dev.quorate.internal.transport.bulk.BulkFrames.Request;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.NodeId;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One transfer that this node serves. Reads the data on a separate thread, and sends only as much
/// as the receiver has given credit for.
public final class ServedTransfer implements TransferReader.End {
    /// Time for the receiver to read the last frame and close the stream.
    private static final long CLOSE_DELAY_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /// The transfer has ended, and the receiver cannot be notified.
    private static final class Gone extends Exception {
        private static final long serialVersionUID = 1L;

        Gone() {
            super(null, null, false, false);
        }
    }

    private final BulkService service;
    private final NodeId peer;
    private final Channel stream;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    // guarded by the lock
    private long creditBytes;
    private boolean gone;
    // used by the event loop only
    private boolean asked;

    public ServedTransfer(BulkService service, NodeId peer, Channel stream) {
        this.service = service;
        this.peer = peer;
        this.stream = stream;
    }

    NodeId peer() {
        return peer;
    }

    @Override
    public void frame(Frame frame) throws Refused {
        switch (frame) {
            case Request request when !asked -> {
                asked = true;
                credit(request.credit());
                begin(request);
            }
            case Credit(int bytes) when asked -> credit(bytes);
            case Request _, Credit _, Chunk _, Done _, Failed _ ->
                    throw new Refused(
                            RefusalCode.PROTOCOL_ERROR, peer + " sent a frame out of turn");
        }
    }

    /// The receiver has closed the stream, or must be disconnected. From any thread.
    @Override
    public void gone(String cause) {
        lock.lock();
        try {
            if (!gone) {
                LOG.debug("the transfer to {} ended: {}", peer, cause);
            }
            gone = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        if (stream.isOpen()) {
            var _ = stream.close();
        }
    }

    private void begin(Request request) {
        if (service.enter(this)) {
            Background.threads("quorate-bulk-to-" + peer).newThread(() -> run(request)).start();
        } else {
            last(
                    new Failed(
                            new BulkFailure(
                                    BulkFailure.Code.BUSY,
                                    Retry.LATER,
                                    "this node already serves "
                                            + service.options().servedMax()
                                            + " transfers")));
        }
    }

    private void credit(int bytes) throws Refused {
        lock.lock();
        try {
            creditBytes += bytes;
            if (creditBytes > BulkLinks.WINDOW_BYTES_MAX) {
                throw new Refused(RefusalCode.PROTOCOL_ERROR, peer + " gave too much credit");
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    // ---- on the source's thread ----------------------------------------------------------------

    private void run(Request request) {
        try (BulkLinks.BulkSource source = service.open(peer, request.what(), request.offset())) {
            last(send(source, request.offset()));
        } catch (Gone | InterruptedException e) {
            // already logged where the stream was closed
        } catch (BulkRefused refused) {
            last(new Failed(refused.failure()));
        } catch (IOException | RuntimeException failure) {
            LOG.warn("reading data for {} failed", peer, failure);
            last(
                    new Failed(
                            new BulkFailure(
                                    BulkFailure.Code.SOURCE_FAILED,
                                    Retry.LATER,
                                    "reading the data failed: " + failure.getMessage())));
        } finally {
            service.leave(this);
        }
    }

    private Frame send(BulkLinks.BulkSource source, long from)
            throws IOException, Gone, InterruptedException {
        ByteBuffer buffer = ByteBuffer.allocate(BulkLinks.CHUNK_BYTES_MAX);
        long offset = from;
        while (fill(source, buffer)) {
            int length = buffer.remaining();
            awaitCredit(length);
            awaitPace(length);
            write(new Chunk(offset, Checksums.crc32c(buffer.duplicate()), buffer));
            offset += length;
            buffer.clear();
        }
        return new Done(offset);
    }

    private boolean fill(BulkLinks.BulkSource source, ByteBuffer buffer) throws IOException, Gone {
        int empty = 0;
        while (buffer.hasRemaining()) {
            requireThere();
            int read = source.read(buffer);
            if (read < 0) {
                break;
            }
            empty = read == 0 ? empty + 1 : 0;
            if (empty > 1_000) {
                throw new IOException("the source returns neither data nor its end");
            }
        }
        return buffer.flip().hasRemaining();
    }

    private void awaitCredit(int bytes) throws Gone, InterruptedException {
        long nanos = service.options().idleTimeout().toNanos();
        lock.lock();
        try {
            while (!gone && creditBytes < bytes) {
                if (nanos <= 0) {
                    idle();
                    throw new Gone();
                }
                nanos = changed.awaitNanos(nanos);
            }
            creditBytes -= bytes;
        } finally {
            lock.unlock();
        }
        requireThere();
    }

    private void awaitPace(int bytes) throws Gone, InterruptedException {
        long nanos = service.pacer().book(bytes, System.nanoTime());
        lock.lock();
        try {
            while (!gone && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
        } finally {
            lock.unlock();
        }
        requireThere();
    }

    private void idle() {
        last(
                new Failed(
                        new BulkFailure(
                                BulkFailure.Code.IDLE,
                                Retry.LATER,
                                "the receiver took no data for "
                                        + service.options().idleTimeout())));
    }

    private void requireThere() throws Gone {
        lock.lock();
        try {
            if (gone) {
                throw new Gone();
            }
        } finally {
            lock.unlock();
        }
    }

    private void write(Frame frame) {
        var _ =
                stream.writeAndFlush(Unpooled.wrappedBuffer(BulkFrames.encode(frame)))
                        .addListener(written -> {
                            if (!written.isSuccess()) {
                                gone("writing failed: " + written.cause());
                            }
                        });
    }

    /// Writes the last frame. The receiver closes the stream after reading it, because closing it
    /// on this side could discard data in flight.
    private void last(Frame frame) {
        write(frame);
        var _ =
                stream.eventLoop()
                        .schedule(
                                (Runnable) () -> gone("the stream was not closed in time"),
                                CLOSE_DELAY_MILLIS,
                                TimeUnit.MILLISECONDS);
    }

    @Override
    public String toString() {
        return "transfer to " + peer;
    }
}

package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.BulkLinks;
import dev.quorate.internal.transport.BulkOptions;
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
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One transfer that this node fetches. Received data is queued for a separate thread, which passes
/// it to the sink; the peer gets new credit only for data that the sink has taken.
public final class BulkFetch implements BulkLinks.Transfer, TransferReader.End {
    /// Least number of bytes for which new credit is sent.
    private static final int CREDIT_BYTES_MIN = BulkLinks.CHUNK_BYTES_MAX;

    /// The window is too small for the link if the sink waits this long while it takes one window.
    private static final long STARVED_NANOS = 10_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    /// Event passed from the event loop to the sink's thread.
    private sealed interface Event {}

    private record Arrived(long offset, int crc32c, ByteBuffer bytes) implements Event {}

    private record Complete(Done done) implements Event {}

    private record Over(BulkFailure failure) implements Event {}

    private final NodeId peer;
    private final Request request;
    private final BulkLinks.Sink sink;
    private final BulkOptions options;
    private final Runnable onEnd;
    // limited by the credit
    private final LinkedBlockingDeque<Event> events = new LinkedBlockingDeque<>();
    private final AtomicBoolean over = new AtomicBoolean();
    private volatile @Nullable Channel stream;
    // used by the sink's thread only
    private long deliveredBytes;
    private int windowBytes = BulkLinks.WINDOW_BYTES;
    private long takenOfWindow;
    private long waitedNanos;
    // used by the event loop only
    private long nextOffset;
    private long creditBytes = BulkLinks.WINDOW_BYTES;

    /// @param onEnd runs once, after the last call of the sink
    BulkFetch(
            NodeId peer,
            Bytes what,
            long offset,
            BulkLinks.Sink sink,
            BulkOptions options,
            Runnable onEnd) {
        this.peer = peer;
        this.request = new Request(offset, BulkLinks.WINDOW_BYTES, what);
        this.sink = sink;
        this.options = options;
        this.onEnd = onEnd;
        this.nextOffset = offset;
        this.deliveredBytes = offset;
    }

    /// Starts the sink's thread.
    void start() {
        Background.threads("quorate-bulk-from-" + peer).newThread(this::run).start();
    }

    /// The stream is open: sends the request. On the event loop.
    ///
    /// @param prefix bytes to send before the request
    public void opened(Channel opened, ByteBuf prefix) {
        stream = opened;
        if (over.get()) {
            prefix.release();
            var _ = opened.close();
            return;
        }
        var _ =
                opened.writeAndFlush(
                        Unpooled.wrappedBuffer(
                                prefix, Unpooled.wrappedBuffer(BulkFrames.encode(request))));
    }

    @Override
    public void cancel() {
        // overtakes queued data
        events.addFirst(
                new Over(
                        new BulkFailure(
                                BulkFailure.Code.CANCELLED,
                                Retry.NEVER,
                                "cancelled by this node")));
    }

    @Override
    public void frame(Frame frame) throws Refused {
        switch (frame) {
            case Chunk(long offset, int crc, ByteBuffer content) -> {
                int length = content.remaining();
                if (offset != nextOffset || length > creditBytes) {
                    throw new Refused(
                            RefusalCode.PROTOCOL_ERROR,
                            peer + " sent bytes at a wrong offset or beyond its credit");
                }
                nextOffset += length;
                creditBytes -= length;
                ByteBuffer copy = ByteBuffer.allocate(length).put(content).flip();
                events.add(new Arrived(offset, crc, copy));
            }
            case Done done -> events.add(new Complete(done));
            case Failed(BulkFailure failure) ->
                    fail(
                            new BulkFailure(
                                    failure.code(),
                                    failure.retry(),
                                    peer + ": " + failure.sentence()));
            case Request _, Credit _ ->
                    throw new Refused(
                            RefusalCode.PROTOCOL_ERROR, peer + " sent a frame out of turn");
        }
    }

    @Override
    public void gone(String cause) {
        fail(new BulkFailure(BulkFailure.Code.LINK, Retry.LATER, peer + ": " + cause));
    }

    /// Ends the transfer unless it has ended. From any thread.
    public void fail(BulkFailure failure) {
        events.add(new Over(failure));
    }

    // ---- on the sink's thread ------------------------------------------------------------------

    private void run() {
        try {
            BulkFailure failure = deliver();
            over.set(true);
            if (failure != null) {
                sink.failed(failure);
            }
        } catch (RuntimeException e) {
            LOG.error("the sink of a transfer from {} failed", peer, e);
        } finally {
            over.set(true);
            close();
            onEnd.run();
        }
    }

    /// Passes received data to the sink until the transfer ends.
    ///
    /// @return null if the transfer is complete
    private @Nullable BulkFailure deliver() {
        int taken = 0;
        try {
            while (true) {
                long askedNanos = System.nanoTime();
                Event event = events.poll(options.idleTimeout().toMillis(), TimeUnit.MILLISECONDS);
                long waitNanos = System.nanoTime() - askedNanos;
                switch (event) {
                    case Arrived arrived -> {
                        if (!isSound(arrived)) {
                            return damaged("bytes at " + arrived.offset());
                        }
                        taken += arrived.bytes().remaining();
                        sink.chunk(arrived.offset(), arrived.bytes().asReadOnlyBuffer());
                        deliveredBytes += arrived.bytes().remaining();
                        taken = giveBack(taken + growth(arrived.bytes().remaining(), waitNanos));
                    }
                    case Complete(Done done) -> {
                        return complete(done);
                    }
                    case Over(BulkFailure failure) -> {
                        return failure;
                    }
                    case null -> {
                        return new BulkFailure(
                                BulkFailure.Code.IDLE,
                                Retry.LATER,
                                "no data came from " + peer + " for " + options.idleTimeout());
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("storing data from {} failed", peer, e);
            return new BulkFailure(
                    BulkFailure.Code.SINK_FAILED,
                    Retry.LATER,
                    "storing the data failed: " + e.getMessage());
        } catch (InterruptedException e) {
            return new BulkFailure(BulkFailure.Code.CANCELLED, Retry.NEVER, "interrupted");
        }
    }

    private @Nullable BulkFailure complete(Done done) throws IOException {
        if (done.totalBytes() != deliveredBytes) {
            return damaged("the total length");
        }
        sink.done(done.totalBytes());
        return null;
    }

    private static boolean isSound(Arrived arrived) {
        return Checksums.crc32c(arrived.bytes().duplicate()) == arrived.crc32c();
    }

    private BulkFailure damaged(String what) {
        return new BulkFailure(
                BulkFailure.Code.DAMAGED, Retry.NOW, what + " from " + peer + " are damaged");
    }

    /// Counts a chunk, and returns the bytes by which the window grows.
    private int growth(int bytes, long waitNanos) {
        waitedNanos += waitNanos;
        takenOfWindow += bytes;
        if (takenOfWindow < windowBytes) {
            return 0;
        }
        boolean grows = waitedNanos >= STARVED_NANOS && windowBytes < BulkLinks.WINDOW_BYTES_MAX;
        int more = grows ? windowBytes : 0;
        windowBytes += more;
        takenOfWindow = 0;
        waitedNanos = 0;
        return more;
    }

    /// Sends new credit to the peer, once there is enough of it.
    ///
    /// @return bytes for which no credit was sent yet
    private int giveBack(int taken) {
        Channel open = stream;
        if (taken < CREDIT_BYTES_MIN || open == null) {
            return taken;
        }
        open.eventLoop()
                .execute(() -> {
                    creditBytes += taken;
                    ByteBuffer frame = BulkFrames.encode(new Credit(taken));
                    var _ = open.writeAndFlush(Unpooled.wrappedBuffer(frame));
                });
        return 0;
    }

    private void close() {
        Channel open = stream;
        if (open != null) {
            var _ = open.close();
        }
    }
}

package dev.quorate.internal.transport.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Acknowledges small packets together, as TCP does (ADR 29).
///
/// A link has one connection for each direction, so no ACK can accompany a reply: each costs a
/// packet, and wakes the sender. The QUIC codec delivers data as soon as it has a packet, but sends
/// nothing on that connection until the read is complete. This handler tells it so late.
final class DelayedAcks extends ChannelInboundHandlerAdapter {
    /// Well below QUIC's `max_ack_delay` of 25 ms, which a sender waits before it repeats packets.
    static final long DELAY_NANOS = 10_000_000;

    /// Fewer reads within one or two delays are acknowledged at once: the timer would cost an idle
    /// node more than it saves.
    static final int BUSY_READS = 10;

    /// Every path carries packets of this size.
    private static final int PACKET_BYTES_MIN = 1_200;

    /// Marks the packets of a handshake.
    private static final int LONG_HEADER = 0x80;

    private @Nullable ChannelHandlerContext own;
    private int largestBytes = PACKET_BYTES_MIN;
    private long unacknowledgedBytes;
    private boolean hasHandshake;
    private boolean hasTimer;
    private long periodNanos;
    private int reads;
    private int readsBefore;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        own = context;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof DatagramPacket packet && packet.content().isReadable()) {
            ByteBuf content = packet.content();
            largestBytes = Math.max(largestBytes, content.readableBytes());
            unacknowledgedBytes += content.readableBytes();
            hasHandshake |= (content.getByte(content.readerIndex()) & LONG_HEADER) != 0;
        }
        context.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        boolean isBusy = countRead(context.executor().ticker().nanoTime()) >= BUSY_READS;
        // the smallest congestion window has two full packets, so no sender waits for the timer
        if (!isBusy || hasHandshake || unacknowledgedBytes > largestBytes) {
            acknowledge(context);
        } else if (!hasTimer && unacknowledgedBytes > 0) {
            hasTimer = true;
            Runnable late =
                    () -> {
                        hasTimer = false;
                        acknowledge(context);
                    };
            var _ = context.executor().schedule(late, DELAY_NANOS, TimeUnit.NANOSECONDS);
        }
    }

    /// Returns the number of reads in this period of the delay and in the one before.
    private int countRead(long nowNanos) {
        long period = Math.floorDiv(nowNanos, DELAY_NANOS) * DELAY_NANOS;
        if (period != periodNanos) {
            readsBefore = period - periodNanos == DELAY_NANOS ? reads : 0;
            reads = 0;
            periodNanos = period;
        }
        return ++reads + readsBefore;
    }

    /// Ends the delay, because this side has something to send. Called on the socket's loop.
    void sendNow() {
        ChannelHandlerContext context = own;
        if (context != null && unacknowledgedBytes > 0 && !context.executor().isShuttingDown()) {
            // as a task, since the codec may be in the middle of a packet
            context.executor().execute(() -> acknowledge(context));
        }
    }

    private void acknowledge(ChannelHandlerContext context) {
        unacknowledgedBytes = 0;
        hasHandshake = false;
        context.fireChannelReadComplete();
    }
}

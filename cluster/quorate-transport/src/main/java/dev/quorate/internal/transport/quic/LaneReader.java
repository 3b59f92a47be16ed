package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.bulk.BulkService;
import dev.quorate.internal.transport.bulk.ServedTransfer;
import dev.quorate.internal.transport.bulk.TransferReader;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.AcceptedConnection;
import dev.quorate.internal.transport.link.FrameSplitter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads one stream of an accepted connection: the number of the lane, then frames. A stream that
/// starts with [#TRANSFER] is passed to the [BulkService] instead, if there is one.
final class LaneReader extends ChannelInboundHandlerAdapter {
    /// First byte of a stream for a bulk transfer, in place of a lane's number.
    static final int TRANSFER = 0xB1;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final QuicAcceptedCarrier carrier;
    private final @Nullable BulkService transfers;
    private @Nullable FrameSplitter frames;
    private boolean ended;

    LaneReader(QuicAcceptedCarrier carrier, @Nullable BulkService transfers) {
        this.carrier = carrier;
        this.transfers = transfers;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (frames == null && in.isReadable() && isTransfer(in)) {
                begin(ctx, in.skipBytes(1).retain());
            } else if (!ended && in.isReadable()) {
                splitter(ctx, in).add(in);
            }
        } catch (Refused refused) {
            end();
            carrier.connection().refuse(refused);
        } catch (RuntimeException e) {
            LOG.error("handling a received frame failed", e);
            end();
            carrier.connection()
                    .refuse(new Refused(RefusalCode.INTERNAL, "this node failed on a frame: " + e));
        } finally {
            in.release();
        }
    }

    /// A lane must stay open as long as its connection, so its end closes the connection.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            refuseEnd("it closed a lane");
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        end();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        refuseEnd("a lane failed: " + cause.getMessage());
    }

    private boolean isTransfer(ByteBuf in) {
        return transfers != null && in.getUnsignedByte(in.readerIndex()) == TRANSFER;
    }

    /// Replaces this handler by one for the transfer.
    private void begin(ChannelHandlerContext ctx, ByteBuf rest) throws Refused {
        var peer = carrier.connection().peer();
        if (peer == null || transfers == null) {
            rest.release();
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "a transfer before hello");
        }
        ended = true;
        ServedTransfer serving = new ServedTransfer(transfers, peer, ctx.channel());
        var pipeline = ctx.pipeline();
        pipeline.replace(this, null, new TransferReader(serving));
        pipeline.fireChannelRead(rest);
    }

    private FrameSplitter splitter(ChannelHandlerContext ctx, ByteBuf in) throws Refused {
        FrameSplitter splitter = frames;
        if (splitter == null) {
            carrier.claim(in.readUnsignedByte(), ctx.channel());
            splitter =
                    new FrameSplitter(
                            ctx.alloc(),
                            Links.FRAME_BYTES_MAX,
                            AcceptedConnection.joiningEnvelopes(carrier.connection()::frame));
            frames = splitter;
        }
        return splitter;
    }

    private void refuseEnd(String sentence) {
        if (!ended) {
            end();
            carrier.connection().refuse(new Refused(RefusalCode.PROTOCOL_ERROR, sentence));
        }
    }

    private void end() {
        ended = true;
        if (frames != null) {
            frames.close();
        }
    }
}

package dev.quorate.internal.transport.bulk;

import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.FrameSplitter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import org.jspecify.annotations.Nullable;

/// Reads the stream of a transfer, on either side.
public final class TransferReader extends ChannelInboundHandlerAdapter {
    /// One side of a transfer. Called on the event loop of its stream.
    interface End {
        /// A frame arrived.
        void frame(BulkFrames.Frame frame) throws Refused;

        /// The stream has ended.
        void gone(String cause);
    }

    private final End end;
    private @Nullable FrameSplitter frames;

    public TransferReader(End end) {
        this.end = end;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        frames =
                new FrameSplitter(
                        ctx.alloc(),
                        BulkFrames.FRAME_BYTES_MAX,
                        content -> end.frame(BulkFrames.decode(content)));
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            if (frames != null) {
                frames.add(in);
            }
        } catch (Refused refused) {
            close();
            end.gone(refused.sentence());
            var _ = ctx.close();
        } finally {
            in.release();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            end.gone("the peer closed the transfer");
            var _ = ctx.close();
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close();
        end.gone("the connection was lost");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        end.gone("the transfer failed: " + cause.getMessage());
        var _ = ctx.close();
    }

    private void close() {
        if (frames != null) {
            frames.close();
            frames = null;
        }
    }
}

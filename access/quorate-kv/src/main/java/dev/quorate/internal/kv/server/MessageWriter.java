package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.pubsub.Subscriber;
import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages to a subscriber, between the answers to its commands. A client that does not read
/// them is disconnected. Owned by the connection's event loop.
final class MessageWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MessageWriter.class);

    /// Most memory for messages that the client has not read, besides the latest; as in Redis.
    private static final long UNREAD_BYTES_MAX = 32L << 20;

    /// How long a client may read nothing while publishers wait for it.
    private static final long CONGESTED_SECONDS = 5;

    private static final String UNREAD = "it does not read its messages";

    private static final int WRITE_BYTES = 64 * 1024;

    private final StoreConnectionContext session;
    private final ClientMemory memory;
    private long unreadBytes;
    private long readBytes;
    private boolean isWatching;

    MessageWriter(StoreConnectionContext session, ClientMemory memory) {
        this.session = session;
        this.memory = memory;
    }

    /// Sends all messages that wait.
    void write(ChannelHandlerContext ctx) {
        Subscriber subscriber = session.subscriber();
        List<Reply> message = subscriber.poll();
        String failure = subscriber.failure();
        while (message != null && failure.isEmpty()) {
            if (unreadBytes > UNREAD_BYTES_MAX) {
                failure = UNREAD;
                break;
            }
            long polled = 0;
            ByteBuf out = ctx.alloc().buffer();
            while (message != null && out.readableBytes() < WRITE_BYTES) {
                polled += Subscriber.sizeOf(message);
                ReplyWriter.writeMessage(message, session.protocol(), out);
                message = subscriber.poll();
            }
            long size = polled;
            long bytes = out.readableBytes();
            unreadBytes += bytes;
            memory.adjust(bytes);
            var _ =
                    ctx.writeAndFlush(out)
                            .addListener(_ -> {
                                unreadBytes -= bytes;
                                readBytes += bytes;
                                subscriber.read(size);
                                memory.release(bytes);
                            });
        }
        if (!failure.isEmpty()) {
            close(ctx, failure);
        } else {
            watch(ctx);
        }
    }

    private void watch(ChannelHandlerContext ctx) {
        if (isWatching || !session.subscriber().isCongested()) {
            return;
        }
        isWatching = true;
        long before = readBytes;
        Runnable check =
                () -> {
                    isWatching = false;
                    if (readBytes == before) {
                        close(ctx, UNREAD);
                    } else {
                        watch(ctx);
                    }
                };
        var _ = ctx.executor().schedule(check, CONGESTED_SECONDS, TimeUnit.SECONDS);
    }

    private void close(ChannelHandlerContext ctx, String cause) {
        LOG.warn("closing the connection of {}: {}", session.remote(), cause);
        var _ = ctx.close();
    }
}

package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.pubsub.Subscriber;
import dev.quorate.kv.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends messages to a subscriber, between the answers to its commands. A client that does not read
/// them is disconnected. Owned by the connection's event loop.
final class MessageWriter {
    private static final Logger LOG = LoggerFactory.getLogger(MessageWriter.class);

    /// Most memory for messages that the client has not read, as in Redis.
    private static final long UNREAD_BYTES_MAX = 8L << 20;

    private static final int WRITE_BYTES = 64 * 1024;

    private final ClientSession session;
    private final ClientMemory memory;
    private long unreadBytes;

    MessageWriter(ClientSession session, ClientMemory memory) {
        this.session = session;
        this.memory = memory;
    }

    /// Sends all messages that wait.
    void write(ChannelHandlerContext ctx) {
        Subscriber subscriber = session.subscriber();
        List<Reply> message = subscriber.poll();
        String failure = subscriber.failure();
        while (message != null && failure.isEmpty()) {
            ByteBuf out = ctx.alloc().buffer();
            while (message != null && out.readableBytes() < WRITE_BYTES) {
                ReplyWriter.writeMessage(message, session.protocol(), out);
                message = subscriber.poll();
            }
            long bytes = out.readableBytes();
            unreadBytes += bytes;
            memory.adjust(bytes);
            var _ =
                    ctx.writeAndFlush(out)
                            .addListener(_ -> {
                                unreadBytes -= bytes;
                                memory.release(bytes);
                            });
            if (unreadBytes > UNREAD_BYTES_MAX) {
                failure = "it does not read its messages";
            }
        }
        if (!failure.isEmpty()) {
            LOG.warn("closing the connection of {}: {}", session.remote(), failure);
            var _ = ctx.close();
        }
    }
}

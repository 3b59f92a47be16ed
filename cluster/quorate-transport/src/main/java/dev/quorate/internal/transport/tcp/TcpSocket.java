package dev.quorate.internal.transport.tcp;

import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.TimeUnit;

/// Common settings of TCP sockets.
final class TcpSocket {
    /// Limits of a channel's write buffer: above the high mark it accepts no data until the low one
    /// is reached. Together with the kernel's buffer this bounds the data that is sent before a
    /// vote.
    static final WriteBufferWaterMark WATER = new WriteBufferWaterMark(64 << 10, 128 << 10);

    /// Limits the kernel's send buffer, for the same reason.
    static final int SEND_BUFFER_BYTES = 256 << 10;

    static final ChannelOption<Boolean> NO_DELAY = ChannelOption.TCP_NODELAY;

    private static final long CLOSE_MILLIS = 2_000;

    private TcpSocket() {}

    static Class<? extends SocketChannel> client() {
        return Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    static Class<? extends ServerChannel> server() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /// Ends a loop, and waits for that unless called on the loop.
    static void end(EventLoopGroup group, boolean own) {
        // leaves time for close frames to be sent
        var ended = group.shutdownGracefully(50, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        if (!own) {
            ended.awaitUninterruptibly(CLOSE_MILLIS);
        }
    }
}

package dev.quorate.internal.listener.server;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/// Ends the connections of clients whose machine or network has vanished. With the system's
/// defaults they would keep their place, subscriptions and blocked commands for over two hours.
public final class TcpKeepalive {
    private static final int IDLE_SECONDS = 60;
    private static final int INTERVAL_SECONDS = 20;
    private static final int PROBES = 6;

    private TcpKeepalive() {}

    /// Sets the options of accepted connections.
    public static ServerBootstrap enable(ServerBootstrap server) {
        server.childOption(ChannelOption.SO_KEEPALIVE, true);
        if (Epoll.isAvailable()) {
            return server.childOption(EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPINTVL, INTERVAL_SECONDS)
                    .childOption(EpollChannelOption.TCP_KEEPCNT, PROBES)
                    // no probes are sent while a reply is unacknowledged
                    .childOption(
                            EpollChannelOption.TCP_USER_TIMEOUT,
                            1_000 * (IDLE_SECONDS + PROBES * INTERVAL_SECONDS));
        }
        return server.childOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), IDLE_SECONDS)
                .childOption(
                        NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL),
                        INTERVAL_SECONDS)
                .childOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
    }
}

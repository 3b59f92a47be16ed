package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.memory.FileDescriptors;
import dev.quorate.internal.transport.link.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The sockets and event loops of a node's Redis listeners. Thread-safe.
public final class ListenerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerServer.class);
    private static final int BACKLOG = 512;
    private static final WriteBufferWaterMark WRITE_BYTES =
            new WriteBufferWaterMark(256 * 1024, 1024 * 1024);
    private static final long CLOSE_MILLIS = 2_000;
    private static final long FOLLOW_MILLIS = 250;

    private final EventLoopGroup loops;
    private final ClientRegistry clients;
    private final AtomicInteger open = new AtomicInteger();
    private final List<Channel> channels = new ArrayList<>();
    private final Map<ListenerRole, InetSocketAddress> addresses = new LinkedHashMap<>();

    private ListenerServer(EventLoopGroup loops, ClientRegistry clients) {
        this.loops = loops;
        this.clients = clients;
    }

    /// Starts the listeners.
    ///
    /// @param options see [#withinDescriptors]
    /// @param ports creates what serves a listener, which has its actual port
    /// @throws IOException if an address cannot be bound
    public static ListenerServer start(
            ListenerOptions options,
            ClientRegistry clients,
            Function<ListenerOptions.Listener, ClientInitializer> ports)
            throws IOException {
        EventLoopGroup loops =
                EventLoops.start(options.threads(), new DefaultThreadFactory("quorate-kv", true));
        ListenerServer server = new ListenerServer(loops, clients);
        try {
            for (ListenerOptions.Listener listener : options.listeners()) {
                server.listen(options, listener, ports);
            }
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        var _ = loops.scheduleWithFixedDelay(server.clients::confirmUsers, 1, 1, TimeUnit.SECONDS);
        return server;
    }

    private void listen(
            ListenerOptions options,
            ListenerOptions.Listener listener,
            Function<ListenerOptions.Listener, ClientInitializer> ports)
            throws IOException {
        // the dispatcher needs the bound port, so accepting starts only after it is created
        AtomicReference<ClientInitializer> initializer = new AtomicReference<>();
        ChannelFuture bound =
                TcpKeepalive.enable(new ServerBootstrap())
                        .group(loops)
                        .channel(
                                Epoll.isAvailable()
                                        ? EpollServerSocketChannel.class
                                        : NioServerSocketChannel.class)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .option(ChannelOption.AUTO_READ, false)
                        .handler(new AcceptGate(options.connectionsMax(), open))
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BYTES)
                        .childHandler(accepting(initializer))
                        .bind(listener.host(), listener.port())
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on "
                            + listener.host()
                            + ":"
                            + listener.port()
                            + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        Channel channel = bound.channel();
        channels.add(channel);
        InetSocketAddress address = (InetSocketAddress) channel.localAddress();
        addresses.put(listener.role(), address);
        ClientInitializer served =
                ports.apply(
                        new ListenerOptions.Listener(
                                listener.role(), listener.host(), address.getPort()));
        initializer.set(served);
        var _ =
                loops.scheduleWithFixedDelay(
                        served.dispatcher()::followCluster,
                        0,
                        FOLLOW_MILLIS,
                        TimeUnit.MILLISECONDS);
        channel.config().setAutoRead(true);
    }

    private static ChannelInitializer<SocketChannel> accepting(
            AtomicReference<ClientInitializer> initializer) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel channel) {
                Objects.requireNonNull(initializer.get())
                        .serve(channel, channel.remoteAddress(), channel.localAddress());
            }
        };
    }

    /// Options whose clients leave enough file descriptors for disk and links.
    public static ListenerOptions withinDescriptors(ListenerOptions requested) {
        return requested.withConnectionsMax(connectionLimit(requested.connectionsMax()));
    }

    /// Largest number of clients that leaves enough file descriptors for disk and links.
    private static int connectionLimit(int connectionsMax) {
        FileDescriptors descriptors = FileDescriptors.now();
        int connectionLimit = Math.min(connectionsMax, descriptors.forClients());
        if (connectionLimit < connectionsMax) {
            LOG.warn(
                    "Redis clients are limited to {} instead of {}: this process may have only {}"
                            + " files open; raise `ulimit -n` or LimitNOFILE",
                    connectionLimit,
                    connectionsMax,
                    descriptors.limit());
        }
        return connectionLimit;
    }

    /// Address of the first listener.
    public InetSocketAddress address() {
        return addresses.values().iterator().next();
    }

    /// Address of the listener with this role; null if there is none.
    public @Nullable InetSocketAddress address(ListenerRole role) {
        return addresses.get(role);
    }

    /// Stops listening and disconnects all clients. Their commands in flight may still be executed.
    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly(CLOSE_MILLIS));
        // an event loop that is running tasks when it is shut down leaves its channels open
        clients.disconnectAll();
        loops.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_MILLIS);
    }
}

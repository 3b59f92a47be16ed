package dev.quorate.kv;

import dev.quorate.kv.client.ClientRegistry;
import dev.quorate.kv.client.KvCounters;
import dev.quorate.kv.client.KvServerOptions;
import dev.quorate.kv.client.SlowLog;
import dev.quorate.kv.engine.FileDescriptors;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.route.ListenerRole;
import dev.quorate.kv.server.AcceptGate;
import dev.quorate.kv.server.ClientInitializer;
import dev.quorate.kv.server.TcpKeepalive;
import dev.quorate.node.Cluster;
import dev.quorate.transport.link.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Redis listeners of a node. Thread-safe.
///
/// @see <a href="https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/">Redis
///   cluster specification</a>
public final class KvServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KvServer.class);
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

    private KvServer(EventLoopGroup loops, ClientRegistry clients) {
        this.loops = loops;
        this.clients = clients;
    }

    /// Starts the listeners and serves `cluster`.
    ///
    /// @throws IOException if an address cannot be bound
    public static KvServer start(Cluster cluster, KvServerOptions requested) throws IOException {
        KvServerOptions options =
                requested.withConnectionsMax(connectionLimit(requested.connectionsMax()));
        EventLoopGroup loops =
                EventLoops.start(options.threads(), new DefaultThreadFactory("quorate-kv", true));
        KvServer server = new KvServer(loops, new ClientRegistry(cluster, options));
        try {
            for (KvServerOptions.Listener listener : options.listeners()) {
                server.listen(cluster, options, listener);
            }
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
        var _ = loops.scheduleWithFixedDelay(server.clients::confirmUsers, 1, 1, TimeUnit.SECONDS);
        return server;
    }

    private void listen(Cluster cluster, KvServerOptions options, KvServerOptions.Listener listener)
            throws IOException {
        // the dispatcher needs the bound port, so accepting starts only after it is created
        AtomicReference<CommandDispatcher> dispatcher = new AtomicReference<>();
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
                        .childHandler(new ClientInitializer(dispatcher::get))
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
        CommandDispatcher served =
                new CommandDispatcher(
                        // the dispatcher's callbacks never block
                        cluster.completingOn(Runnable::run),
                        options,
                        clients,
                        new KvServerOptions.Listener(
                                listener.role(), listener.host(), address.getPort()));
        dispatcher.set(served);
        var _ =
                loops.scheduleWithFixedDelay(
                        served::followCluster, 0, FOLLOW_MILLIS, TimeUnit.MILLISECONDS);
        channel.config().setAutoRead(true);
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

    /// Counters since the start.
    public KvCounters counters() {
        return clients.counters();
    }

    /// The latest slow commands.
    public SlowLog slowLog() {
        return clients.slowLog();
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

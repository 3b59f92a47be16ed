package dev.quorate.internal.admin.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// HTTP server of the admin interface: a listener for this machine, one with TLS for other hosts,
/// or both (ADR 44). Thread-safe; each request runs on its own virtual thread.
public final class AdminServer implements AutoCloseable {
    /// The limit of a request's body, and that of its headers.
    static final int REQUEST_BYTES_MAX = 16 * 1024;

    /// Per listener; further clients wait in the backlog of its socket.
    static final int CONNECTIONS_MAX = 256;

    private static final long GRACE_MILLIS = 500;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(
                    1, new DefaultThreadFactory("quorate-admin"), NioIoHandler.newFactory());
    private final ExecutorService threads =
            Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name("quorate-admin-request").factory());
    private final HttpRules rules;
    private volatile String url = "";
    private volatile int securePort = -1;

    private AdminServer(HttpRules rules) {
        this.rules = rules;
    }

    /// A listener with TLS.
    ///
    /// @param asksForCertificates whether clients may present a certificate
    public record TlsListener(
            InetSocketAddress bind, SSLContext tls, boolean asksForCertificates) {}

    /// Starts to listen.
    ///
    /// @param bind listen address without TLS, or null for TLS alone; port 0 takes a free one
    /// @param secure null for none
    /// @param access which requests are allowed
    /// @throws IllegalStateException if an address cannot be bound
    public static AdminServer start(
            @Nullable InetSocketAddress bind,
            @Nullable TlsListener secure,
            HttpService routes,
            AdminAccess access) {
        InetSocketAddress first =
                bind != null ? bind : Objects.requireNonNull(secure, "a listener").bind();
        AdminServer server = new AdminServer(new HttpRules().register(routes));
        try {
            if (secure != null) {
                server.securePort = server.listen(secure.bind(), secure, access.forOthers());
            }
            int port =
                    bind == null
                            ? server.securePort
                            : server.listen(bind, null, access.named(bind.getHostString()));
            String host =
                    first.getAddress().isAnyLocalAddress() ? "127.0.0.1" : first.getHostString();
            server.url = (bind == null ? "https://" : "http://") + host + ":" + port;
            return server;
        } catch (RuntimeException failure) {
            server.close();
            throw failure;
        }
    }

    /// Binds an address, and returns its port.
    private int listen(InetSocketAddress bind, @Nullable TlsListener secure, AdminAccess access) {
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(NioServerSocketChannel.class)
                        // accepts one connection at a time, so that their limit is exact
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1))
                        .childHandler(new HttpPipeline(secure, access))
                        .bind(bind)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IllegalStateException(
                    "the admin address %s:%d cannot be bound (%s); is another process using the port?"
                            .formatted(
                                    bind.getHostString(),
                                    bind.getPort(),
                                    bound.cause().getMessage()),
                    bound.cause());
        }
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /// The server's address, as `http://host:port`; with TLS alone, as `https://host:port`.
    public String url() {
        return url;
    }

    /// The port of the listener with TLS; -1 without one.
    int securePort() {
        return securePort;
    }

    /// Gives running requests half a second to reply, and closes all sockets.
    @Override
    public void close() {
        threads.shutdown();
        try {
            var _ = threads.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (!loop.isShuttingDown()) {
            // the loop would close its sockets before it writes the queued replies
            var _ = loop.submit(() -> {}).awaitUninterruptibly(GRACE_MILLIS);
        }
        var _ =
                loop.shutdownGracefully(0, GRACE_MILLIS, TimeUnit.MILLISECONDS)
                        .awaitUninterruptibly();
    }

    /// Sets up and counts the connections of one listener, on the event loop.
    private final class HttpPipeline extends ChannelInitializer<Channel> {
        private final @Nullable TlsListener secure;
        private final AdminAccess access;
        private int connections;

        HttpPipeline(@Nullable TlsListener secure, AdminAccess access) {
            this.secure = secure;
            this.access = access;
        }

        @Override
        protected void initChannel(Channel channel) {
            count(channel.parent(), 1);
            var _ = channel.closeFuture().addListener(_ -> count(channel.parent(), -1));
            if (secure != null) {
                SSLEngine engine = secure.tls().createSSLEngine();
                engine.setUseClientMode(false);
                engine.setWantClientAuth(secure.asksForCertificates());
                SslHandler tls = new SslHandler(engine, threads);
                tls.setHandshakeTimeout(AdminConnection.IDLE_SECONDS, TimeUnit.SECONDS);
                channel.pipeline().addLast(tls);
            }
            channel.pipeline()
                    .addLast(
                            new HttpServerCodec(
                                    new HttpDecoderConfig().setMaxHeaderSize(REQUEST_BYTES_MAX)),
                            new HttpObjectAggregator(
                                    REQUEST_BYTES_MAX, /* closeOnExpectationFailed= */ true),
                            new AdminConnection(rules, access, threads));
        }

        private void count(Channel listener, int change) {
            connections += change;
            listener.config().setAutoRead(connections < CONNECTIONS_MAX);
        }
    }
}

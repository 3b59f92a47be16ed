package dev.quorate.internal.transport.tcp;

import dev.quorate.internal.transport.bulk.BulkService;
import dev.quorate.internal.transport.failure.BindFailure;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerListener;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Accepts TCP connections with TLS on one event loop.
final class TcpServer implements PeerListener {
    private static final int BACKLOG = 128;
    private static final long CLOSE_MILLIS = 2_000;

    private final EventLoops loops;
    private final EventLoop loop;
    private final Acceptor acceptor;
    private final Channel channel;

    /// Starts to listen.
    ///
    /// @param loops end when the server is closed
    /// @param perPeerMax connections that one peer may have
    /// @param transfers serves the connections of a port for bulk transfers; null on a port for
    ///   links
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    TcpServer(
            LinkContext context,
            InetSocketAddress bind,
            EventLoops loops,
            Acceptor.Handler handler,
            int perPeerMax,
            @Nullable BulkService transfers) {
        this.loops = loops;
        this.loop = loops.next();
        this.acceptor = new Acceptor(loop, handler, perPeerMax);
        ChannelFuture bound =
                new ServerBootstrap()
                        .group(loop)
                        .channel(TcpSocket.server())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(TcpSocket.NO_DELAY, true)
                        .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, TcpSocket.WATER)
                        .childHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel child) {
                                        prepare(context, child, transfers);
                                    }
                                })
                        .bind(bind)
                        .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            TcpSocket.end(loops, false);
            throw BindFailure.of("TCP", bind, bound.cause());
        }
        this.channel = bound.channel();
    }

    @Override
    public Acceptor acceptor() {
        return acceptor;
    }

    @Override
    public InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    @Override
    public void close() {
        acceptor.close();
        boolean own = loop.inEventLoop();
        var closed = channel.close();
        if (!own) {
            closed.awaitUninterruptibly(CLOSE_MILLIS);
        }
        TcpSocket.end(loops, own);
    }

    private void prepare(LinkContext context, Channel child, @Nullable BulkService transfers) {
        SSLEngine engine = TcpTls.server(context, child.alloc());
        SslHandler tls = new SslHandler(engine);
        tls.setHandshakeTimeoutMillis(context.options().timing().handshake().toMillis());
        long idle = context.options().timing().idle().toMillis();
        child.pipeline()
                .addLast(
                        tls,
                        new IdleStateHandler(idle, 0, 0, TimeUnit.MILLISECONDS),
                        new TcpAcceptedCarrier(acceptor, context, child, engine, transfers));
    }
}

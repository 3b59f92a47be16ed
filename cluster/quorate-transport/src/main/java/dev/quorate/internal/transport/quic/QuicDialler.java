package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.link.DialedConnection;
import dev.quorate.internal.transport.link.Dialler;
import dev.quorate.internal.transport.link.EventLoops;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelBootstrap;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Objects;

/// Dials QUIC connections from one UDP socket.
final class QuicDialler implements Dialler {
    private static final AttributeKey<QuicCarrier> CARRIER =
            AttributeKey.valueOf(QuicDialler.class, "carrier");

    private final UdpSocket socket;
    private final LinksOptions options;
    private final int lanes;

    /// @param loops end when this dialler is closed
    /// @param lanes number of lanes of each connection
    QuicDialler(LinksOptions options, EventLoops loops, int lanes) {
        this.options = options;
        this.lanes = lanes;
        // bind to the listening host, if one is configured, so that peers see its address
        this.socket =
                UdpSocket.bind(
                        loops,
                        new InetSocketAddress(options.bind().getAddress(), 0),
                        options,
                        UdpSocket.tune(new QuicClientCodecBuilder(), options, 0)
                                .sslEngineProvider(channel -> carrierOf(channel).newEngine(channel))
                                .build());
    }

    @Override
    public EventLoop loop() {
        return socket.loop();
    }

    @Override
    public QuicCarrier dial(DialedConnection connection) {
        long millis = options.timing().handshake().toMillis();
        QuicCarrier carrier = new QuicCarrier(connection, lanes);
        QuicChannelBootstrap bootstrap =
                QuicChannel.newBootstrap(socket.channel())
                        .handler(
                                new ChannelInitializer<QuicChannel>() {
                                    @Override
                                    protected void initChannel(QuicChannel channel) {
                                        UdpSocket.watchMtu(channel, options);
                                        channel.pipeline().addLast(carrier);
                                    }
                                })
                        .streamHandler(new Uninvited())
                        .attr(CARRIER, carrier)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) Math.min(millis, Integer.MAX_VALUE))
                        .option(
                                QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                                UdpSocket.segments(options))
                        .remoteAddress(connection.address());
        var _ =
                bootstrap
                        .connect()
                        .addListener((Future<QuicChannel> dialled) -> carrier.dialled(dialled));
        return carrier;
    }

    @Override
    public void close() {
        socket.close();
    }

    private static QuicCarrier carrierOf(QuicChannel channel) {
        return Objects.requireNonNull(channel.attr(CARRIER).get());
    }

    /// Refuses streams that the peer opens: it must not open any on this connection.
    private static final class Uninvited extends ChannelInboundHandlerAdapter {
        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            var _ = ctx.channel().parent().close();
        }
    }
}

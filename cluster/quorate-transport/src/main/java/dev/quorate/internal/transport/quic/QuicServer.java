package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.bulk.BulkService;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerListener;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicChannelOption;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AttributeKey;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Accepts QUIC connections on one UDP port.
final class QuicServer implements PeerListener {
    /// Address and limits of a server.
    ///
    /// @param bind address to listen on
    /// @param loops end when the server is closed
    /// @param lanes lanes that a peer may open
    /// @param streamsMax streams that a peer may have open, lanes included
    record Purpose(InetSocketAddress bind, EventLoops loops, int lanes, int streamsMax) {}

    private static final AttributeKey<QuicSslEngine> ENGINE =
            AttributeKey.valueOf(QuicServer.class, "engine");
    private static final AttributeKey<QuicAcceptedCarrier> CALLER =
            AttributeKey.valueOf(QuicServer.class, "caller");

    private final Acceptor acceptor;
    private final UdpSocket socket;
    private final DelayedAcks acks = new DelayedAcks();

    /// Starts to listen.
    ///
    /// @param transfers serves streams for bulk transfers; null on a port for links
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    QuicServer(
            LinkContext context,
            Purpose purpose,
            Acceptor.Handler handler,
            @Nullable BulkService transfers) {
        LinksOptions options = context.options();
        EventLoop loop = purpose.loops().next();
        this.acceptor = new Acceptor(loop, handler, 1);
        ChannelHandler codec =
                UdpSocket.tune(new QuicServerCodecBuilder(), options, purpose.streamsMax())
                        .sslEngineProvider(channel -> engine(context, channel))
                        // if TLS tasks ran immediately, a refused handshake would be freed before
                        // its TLS alert is sent, and the peer would not learn of the refusal
                        .sslTaskExecutor(loop)
                        .tokenHandler(new AddressTokens())
                        .option(
                                QuicChannelOption.SEGMENTED_DATAGRAM_PACKET_ALLOCATOR,
                                UdpSocket.segments(options))
                        .handler(
                                new ChannelInitializer<QuicChannel>() {
                                    @Override
                                    protected void initChannel(QuicChannel channel) {
                                        UdpSocket.watchMtu(channel, options);
                                        accept(context, channel, purpose.lanes());
                                    }
                                })
                        .streamHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel stream) {
                                        read((QuicStreamChannel) stream, transfers);
                                    }
                                })
                        .build();
        // a port for transfers sends more than it receives
        ChannelHandler[] handlers =
                transfers == null
                        ? new ChannelHandler[] {acks, codec}
                        : new ChannelHandler[] {codec};
        this.socket = UdpSocket.bind(purpose.loops(), purpose.bind(), options, handlers);
    }

    @Override
    public Acceptor acceptor() {
        return acceptor;
    }

    @Override
    public InetSocketAddress address() {
        return socket.address();
    }

    @Override
    public void close() {
        acceptor.close();
        socket.close();
    }

    /// Uses the current TLS context, because certificates may have been renewed.
    private static QuicSslEngine engine(LinkContext context, QuicChannel channel) {
        QuicSslEngine engine = context.serverTls().newEngine(channel.alloc());
        channel.attr(ENGINE).set(engine);
        return engine;
    }

    private void accept(LinkContext context, QuicChannel channel, int lanes) {
        QuicSslEngine engine = Objects.requireNonNull(channel.attr(ENGINE).get());
        QuicAcceptedCarrier caller =
                new QuicAcceptedCarrier(acceptor, context, channel, engine, lanes, acks);
        channel.attr(CALLER).set(caller);
        channel.pipeline().addLast(caller);
    }

    private static void read(QuicStreamChannel stream, @Nullable BulkService transfers) {
        QuicAcceptedCarrier caller = Objects.requireNonNull(stream.parent().attr(CALLER).get());
        stream.pipeline().addLast(new LaneReader(caller, transfers));
    }
}

package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.AcceptedCarrier;
import dev.quorate.internal.transport.link.AcceptedConnection;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.types.NodeId;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An accepted QUIC connection: reports its events to its [AcceptedConnection]. Its streams are
/// read by [LaneReader]s.
final class QuicAcceptedCarrier extends ChannelInboundHandlerAdapter implements AcceptedCarrier {
    /// CONNECTION_REFUSED (RFC 9000 §20.1).
    private static final int REFUSED = 0x02;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final Acceptor acceptor;
    private final AcceptedConnection connection;
    private final QuicChannel channel;
    private final SSLEngine engine;
    private final DelayedAcks acks;
    private final SocketAddress remote;
    private @Nullable Channel laneZero;

    QuicAcceptedCarrier(
            Acceptor acceptor,
            LinkContext context,
            QuicChannel channel,
            SSLEngine engine,
            int lanes,
            DelayedAcks acks) {
        this.acks = acks;
        this.acceptor = acceptor;
        this.channel = channel;
        this.engine = engine;
        this.remote = describe(channel);
        this.connection = new AcceptedConnection(acceptor, context, this, lanes);
    }

    AcceptedConnection connection() {
        return connection;
    }

    /// A stream has announced its lane.
    void claim(int lane, Channel stream) throws Refused {
        connection.claim(lane);
        if (lane == 0) {
            laneZero = stream;
        }
    }

    @Override
    public SSLEngine engine() {
        return engine;
    }

    @Override
    public SocketAddress remote() {
        return remote;
    }

    @Override
    public void reply(ByteBuffer frame) {
        Channel stream = laneZero;
        if (stream != null) {
            var _ = stream.writeAndFlush(Unpooled.wrappedBuffer(frame));
            acks.sendNow();
        }
    }

    @Override
    public void received(NodeId from, ByteBuffer frame) throws Refused {
        acceptor.received(from, frame);
    }

    @Override
    public void close(boolean certified, RefusalCode code, String sentence) {
        // RFC 9000 §10.2.3: an application close is readable only after the handshake
        int number = certified ? code.number() : REFUSED;
        var _ =
                channel.close(
                        certified, number, Unpooled.wrappedBuffer(MessageText.utf8(sentence)));
        acks.sendNow();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        connection.arrived();
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        connection.connected();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        connection.gone();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof QuicConnectionCloseEvent close) {
            LOG.debug("{} closed its connection: {}", remote, close);
            if (close.isTlsError()) {
                connection.refusedByPeer(QuicCarrier.tlsRefusal(close));
            }
        }
        ctx.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        connection.failed(cause);
    }

    private static SocketAddress describe(QuicChannel channel) {
        SocketAddress address = channel.remoteSocketAddress();
        return address == null ? InetSocketAddress.createUnresolved("unknown", 0) : address;
    }
}

package dev.quorate.internal.transport.quic;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.failure.BindFailure;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A UDP socket with its event loop, configured for QUIC.
///
/// Uses batched reads (`recvmmsg`) and segmented writes (GSO) with epoll, and plain NIO on other
/// systems.
final class UdpSocket {

    /// Linux's `IP_MTU_DISCOVER` and `IPV6_MTU_DISCOVER`. With the value `IP_PMTUDISC_DO` no packet
    /// is fragmented, so a probe cannot arrive in pieces.
    private static final ChannelOption<Integer> IPV4_FRAGMENTS =
            new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10);

    private static final ChannelOption<Integer> IPV6_FRAGMENTS =
            new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", 41, 23);
    private static final int NEVER_FRAGMENT = 2;

    /// Datagrams per read, and segments per write.
    private static final int READ_BATCH = 32;

    private static final int WRITE_SEGMENTS = 16;

    /// Largest payload of a UDP datagram over IPv4.
    private static final int DATAGRAM_BYTES_MAX = 65_507;

    private static final int SOCKET_BUFFER_BYTES = 4 << 20;
    private static final int SLOT_BYTES_MIN = 2048;
    private static final int CONNECTION_WINDOW_BYTES = 16 << 20;
    private static final int STREAM_WINDOW_BYTES = 8 << 20;
    private static final long CLOSE_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final EventLoopGroup group;
    private final Channel channel;

    private UdpSocket(EventLoopGroup group, Channel channel) {
        this.group = group;
        this.channel = channel;
    }

    /// Opens a socket on an event loop that ends with it.
    ///
    /// @throws java.io.UncheckedIOException if the address cannot be bound; the message gives the
    ///   reason
    static UdpSocket bind(
            EventLoopGroup group,
            InetSocketAddress address,
            LinksOptions options,
            ChannelHandler... handlers) {
        int slot = slotBytes(options);
        boolean epoll = Epoll.isAvailable();
        Bootstrap bootstrap =
                new Bootstrap()
                        .group(group)
                        .channel(epoll ? EpollDatagramChannel.class : NioDatagramChannel.class)
                        .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                        .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                        .handler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel socket) {
                                        // QUIC flushes after each write to a stream; this makes one
                                        // system call of them

                                        socket.pipeline()
                                                .addLast(
                                                        new FlushConsolidationHandler(
                                                                READ_BATCH,
                                                                /* consolidateWhenNoReadInProgress= */ true));
                                        socket.pipeline()
                                                .addLast(new SendErrorLog())
                                                .addLast(handlers);
                                    }
                                });
        if (epoll) {
            bootstrap
                    .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, slot)
                    .option(
                            ChannelOption.RECVBUF_ALLOCATOR,
                            new FixedRecvByteBufAllocator(slot * READ_BATCH));
        } else {
            bootstrap.option(
                    ChannelOption.RECVBUF_ALLOCATOR,
                    new FixedRecvByteBufAllocator(slot).maxMessagesPerRead(READ_BATCH));
        }
        ChannelFuture bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            var _ = group.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
            throw BindFailure.of("UDP", address, bound.cause());
        }
        if (epoll && probesMtu(options)) {
            forbidFragments(bound.channel());
        }
        warnIfCapped(bound.channel());
        return new UdpSocket(group, bound.channel());
    }

    /// Whether connections search for the path's MTU. Loopback carries every size.
    private static boolean probesMtu(LinksOptions options) {
        InetAddress host = options.bind().getAddress();
        return options.udpPayloadBytes() > PacketLosses.PAYLOAD_BYTES_MIN
                && (host == null || !host.isLoopbackAddress());
    }

    private static void forbidFragments(Channel socket) {
        for (ChannelOption<Integer> option : List.of(IPV4_FRAGMENTS, IPV6_FRAGMENTS)) {
            try {
                socket.config().setOption(option, NEVER_FRAGMENT);
            } catch (ChannelException otherFamily) {
                LOG.debug("{} does not apply to {}", option, socket, otherFamily);
            }
        }
    }

    /// Watches the large packets of a new connection, if it may send any.
    static void watchMtu(QuicChannel connection, LinksOptions options) {
        if (probesMtu(options)) {
            connection.pipeline().addLast(new BlackHoleDetector());
        }
    }

    /// Buffer size for one received datagram; announced to peers as the largest accepted one.
    static int slotBytes(LinksOptions options) {
        return Math.max(SLOT_BYTES_MIN, options.udpPayloadBytes() + 100);
    }

    /// Applies the QUIC settings of both sides.
    ///
    /// @param streamsMax streams that the other side may have open
    static <B extends QuicCodecBuilder<B>> B tune(B builder, LinksOptions options, int streamsMax) {
        return builder.maxIdleTimeout(options.timing().idle().toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataUnidirectional(0)
                .initialMaxStreamsBidirectional(streamsMax)
                .initialMaxStreamsUnidirectional(0)
                .maxSendUdpPayloadSize(options.udpPayloadBytes())
                .discoverPmtu(probesMtu(options))
                .maxRecvUdpPayloadSize(slotBytes(options))
                .congestionControlAlgorithm(QuicCongestionControlAlgorithm.CUBIC);
    }

    /// Allocator for segmented writes; used with [QuicChannelOption]. Linux refuses a call whose
    /// packets together exceed one UDP datagram (`EMSGSIZE`), and all of them are lost.
    static SegmentedDatagramPacketAllocator segments(LinksOptions options) {
        int segments = segmentsPerSend(options.udpPayloadBytes());
        if (segments == 1
                || !Epoll.isAvailable()
                || !EpollDatagramChannel.isSegmentedDatagramPacketSupported()) {
            return SegmentedDatagramPacketAllocator.NONE;
        }
        // not Netty's EpollQuicUtils, which fails on the module path: its module cannot read
        // epoll's
        return new SegmentedDatagramPacketAllocator() {
            @Override
            public int maxNumSegments() {
                return segments;
            }

            @Override
            public DatagramPacket newPacket(
                    ByteBuf buffer, int segmentBytes, InetSocketAddress to) {
                return new SegmentedDatagramPacket(buffer, segmentBytes, to);
            }
        };
    }

    static int segmentsPerSend(int payloadBytes) {
        return Math.clamp(DATAGRAM_BYTES_MAX / payloadBytes, 1, WRITE_SEGMENTS);
    }

    Channel channel() {
        return channel;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) channel.localAddress();
    }

    /// Closes the socket and its loop; waits for that unless called on the loop.
    void close() {
        boolean own = loop().inEventLoop();
        var closed = channel.close();
        if (!own) {
            closed.awaitUninterruptibly(CLOSE_MILLIS);
        }
        var ended = group.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        if (!own) {
            ended.awaitUninterruptibly(CLOSE_MILLIS);
        }
    }

    private static void warnIfCapped(Channel channel) {
        Integer granted = channel.config().getOption(ChannelOption.SO_RCVBUF);
        if (granted != null && granted < SOCKET_BUFFER_BYTES) {
            LOG.warn(
                    "UDP receive buffer is {} bytes instead of {}: bursts will be"
                            + " lost and links slow; raise net.core.rmem_max",
                    granted,
                    SOCKET_BUFFER_BYTES);
        }
    }
}

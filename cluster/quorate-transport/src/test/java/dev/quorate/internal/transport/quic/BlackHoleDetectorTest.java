package dev.quorate.internal.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.TestCluster;
import dev.quorate.types.NodeId;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.InsecureQuicTokenHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The detector with the real counters of the QUIC library. The connection has no idle timeout, and
/// its peer keeps sending small packets, so only reported losses can close it.
class BlackHoleDetectorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int NARROW_BYTES = 1_280;
    private static final int PAYLOAD_BYTES = 1_450;

    private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final LossyPath path = new LossyPath();

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(TIMEOUT.toMillis());
    }

    @Test
    void aConnectionSurvivesSomeLossButNotThatOfAllLargePackets() throws Exception {
        QuicChannel connection = connect();
        sendRepeatedly(
                connection
                        .createStream(
                                QuicStreamType.BIDIRECTIONAL, new ChannelInboundHandlerAdapter())
                        .get(),
                4 * PAYLOAD_BYTES);
        await().atMost(TIMEOUT)
                .until(() -> connection.collectPathStats(0).get().pmtu() > NARROW_BYTES);

        path.dropsEvery = 20;
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ofNanos(5 * PacketLosses.INTERVAL_NANOS))
                .pollInterval(Duration.ofMillis(100))
                .until(() -> path.dropped.get() >= 10 || !connection.isActive());
        assertThat(connection.isActive()).isTrue();

        path.dropsEvery = 1;
        assertThat(connection.closeFuture().await(TIMEOUT.toMillis())).as("closed").isTrue();
    }

    private QuicChannel connect() throws Exception {
        NodeIdentity identity = new TestCluster().identity(new NodeId(1));
        X509Certificate[] chain = identity.chain().toArray(new X509Certificate[0]);
        QuicServerCodecBuilder server =
                tune(
                                new QuicServerCodecBuilder(),
                                QuicSslContextBuilder.forServer(identity.key(), null, chain))
                        .tokenHandler(InsecureQuicTokenHandler.INSTANCE)
                        .streamHandler(
                                new ChannelInitializer<Channel>() {
                                    @Override
                                    protected void initChannel(Channel stream) {
                                        sendRepeatedly(stream, 1);
                                    }
                                });
        QuicClientCodecBuilder client =
                tune(
                        new QuicClientCodecBuilder(),
                        QuicSslContextBuilder.forClient()
                                .trustManager(InsecureTrustManagerFactory.INSTANCE));
        return QuicChannel.newBootstrap(bind(client.build()))
                .handler(new BlackHoleDetector())
                .remoteAddress(bind(path, server.build()).localAddress())
                .connect()
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static <B extends QuicCodecBuilder<B>> B tune(B codec, QuicSslContextBuilder tls) {
        return codec.sslContext(tls.applicationProtocols("test").build())
                .initialMaxData(1 << 24)
                .initialMaxStreamDataBidirectionalLocal(1 << 24)
                .initialMaxStreamDataBidirectionalRemote(1 << 24)
                .initialMaxStreamsBidirectional(1)
                .maxSendUdpPayloadSize(PAYLOAD_BYTES)
                .maxRecvUdpPayloadSize(PAYLOAD_BYTES)
                .discoverPmtu(true)
                .congestionControlAlgorithm(QuicCongestionControlAlgorithm.CUBIC);
    }

    private Channel bind(ChannelHandler... handlers) throws InterruptedException {
        return new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .handler(
                        new ChannelInitializer<Channel>() {
                            @Override
                            protected void initChannel(Channel socket) {
                                socket.pipeline().addLast(handlers);
                            }
                        })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel();
    }

    private void sendRepeatedly(Channel stream, int bytes) {
        Runnable send =
                () -> {
                    var _ = stream.writeAndFlush(Unpooled.wrappedBuffer(new byte[bytes]));
                };
        var _ = loop.scheduleWithFixedDelay(send, 20, 20, TimeUnit.MILLISECONDS);
    }

    /// Drops large packets before the server sees them.
    private static final class LossyPath extends ChannelInboundHandlerAdapter {
        private final AtomicInteger dropped = new AtomicInteger();
        private volatile int dropsEvery = Integer.MAX_VALUE;
        private int largePackets;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            DatagramPacket packet = (DatagramPacket) message;
            if (packet.content().readableBytes() > NARROW_BYTES
                    && ++largePackets % dropsEvery == 0) {
                dropped.incrementAndGet();
                packet.release();
            } else {
                context.fireChannelRead(packet);
            }
        }
    }
}

package dev.quorate.internal.transport.quic;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.transport.Links;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes a connection whose large packets have stopped arriving (RFC 8899, section 4.3). The QUIC
/// library finds a path's MTU once per connection, and never lowers it; the next connection begins
/// with small packets again.
///
/// Losses are measured in retransmitted bytes, because the library's `lostBytes` stays 0.
final class BlackHoleDetector extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final PacketLosses losses = new PacketLosses();

    @Override
    public void channelActive(ChannelHandlerContext context) {
        sampleLater((QuicChannel) context.channel());
        context.fireChannelActive();
    }

    private void sampleLater(QuicChannel channel) {
        var _ =
                channel.eventLoop()
                        .schedule(
                                () -> sample(channel),
                                PacketLosses.INTERVAL_NANOS,
                                TimeUnit.NANOSECONDS);
    }

    private void sample(QuicChannel channel) {
        if (!channel.isActive()) {
            return;
        }
        var _ =
                channel.collectPathStats(0)
                        .addListener((Future<QuicConnectionPathStats> result) -> {
                            QuicConnectionPathStats path = result.getNow();
                            if (path != null
                                    && losses.isBlackHole(
                                            path.pmtu(),
                                            path.sentBytes(),
                                            path.streamRetransBytes(),
                                            path.recv())) {
                                LOG.warn(
                                        "Packets of {} bytes to {} have stopped arriving; the"
                                                + " connection is opened again with smaller ones",
                                        path.pmtu(),
                                        path.peerAddress());
                                var _ = channel.close();
                            } else {
                                sampleLater(channel);
                            }
                        });
    }
}

package dev.quorate.transport.quic;

import dev.quorate.transport.Links;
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
final class BlackHoleDetector extends ChannelInboundHandlerAdapter {
    private static final long INTERVAL_MILLIS = 500;

    /// Intervals with losses or without a reply, without one between them in which large packets
    /// have arrived.
    private static final int LOSSY_INTERVALS_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private long sentBytes;
    private long lostBytes;
    private long received;
    private long unansweredBytes;
    private int lossyIntervals;

    @Override
    public void channelActive(ChannelHandlerContext context) {
        sampleLater((QuicChannel) context.channel());
        context.fireChannelActive();
    }

    private void sampleLater(QuicChannel channel) {
        var _ =
                channel.eventLoop()
                        .schedule(() -> sample(channel), INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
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
                                    && isBlackHole(
                                            path.pmtu(),
                                            path.sentBytes(),
                                            path.lostBytes(),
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

    /// Takes the counters of the connection at the end of an interval.
    boolean isBlackHole(long packetBytes, long allSentBytes, long allLostBytes, long allReceived) {
        long sent = allSentBytes - sentBytes;
        long lost = allLostBytes - lostBytes;
        // a packet counts as lost only when a later one is acknowledged
        unansweredBytes = allReceived == received ? unansweredBytes + sent : 0;
        sentBytes = allSentBytes;
        lostBytes = allLostBytes;
        received = allReceived;
        if (packetBytes <= UdpSocket.PAYLOAD_BYTES_MIN) {
            lossyIntervals = 0; // lost probes are part of the search
        } else if (unansweredBytes >= packetBytes || (lost >= packetBytes && 2 * lost >= sent)) {
            lossyIntervals++;
        } else if (lost == 0 || sent - lost > 2 * packetBytes) {
            lossyIntervals = 0;
        }
        return lossyIntervals >= LOSSY_INTERVALS_MAX;
    }
}

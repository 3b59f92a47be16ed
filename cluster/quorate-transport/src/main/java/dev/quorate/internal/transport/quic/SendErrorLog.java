package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.SendErrors;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.nio.channels.ClosedChannelException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts the failed sends of a UDP socket, and logs one a minute with its remedy. QUIC treats such
/// a packet as lost, and retransmits its data without reporting an error.
final class SendErrorLog extends ChannelOutboundHandlerAdapter implements ChannelFutureListener {
    private static final long QUIET_NANOS = 60_000_000_000L;
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private long loggedNanos = System.nanoTime() - QUIET_NANOS;

    @Override
    public void write(ChannelHandlerContext context, Object packet, ChannelPromise promise) {
        var _ = context.write(packet, promise.unvoid().addListener(this));
    }

    @Override
    public void operationComplete(ChannelFuture sent) {
        if (sent.isSuccess() || sent.cause() instanceof ClosedChannelException) {
            return;
        }
        SendErrors.add();
        if (System.nanoTime() - loggedNanos >= QUIET_NANOS) {
            loggedNanos = System.nanoTime();
            String cause = String.valueOf(sent.cause().getMessage());
            LOG.warn(
                    "UDP send from {} failed: {}. {}",
                    sent.channel().localAddress(),
                    cause,
                    remedy(cause));
        }
    }

    static String remedy(String cause) {
        String text = cause.toLowerCase(Locale.ROOT);
        if (text.contains("too long") || text.contains("invalid argument")) {
            return "The packet exceeds the path's MTU: lower links.udp-payload, or set"
                    + " links.transport to tcp if the MTU is below 1,248";
        }
        return text.contains("not permitted") || text.contains("denied")
                ? "This machine's firewall blocks it: allow outgoing UDP to the other nodes"
                : "Check this machine's routes and interfaces with `quorate doctor`";
    }
}

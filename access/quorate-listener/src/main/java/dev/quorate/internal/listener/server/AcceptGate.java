package dev.quorate.internal.listener.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops accepting connections while too many are open. Connections that are being refused count
/// too, since each occupies a file descriptor until it is closed. Part of a listener's pipeline,
/// owned by its event loop.
// a task is rejected only after the listener was closed
@SuppressWarnings("FutureReturnValueIgnored")
public final class AcceptGate extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptGate.class);

    /// Connections above the limit that may be open at the same time, to receive an error before
    /// they are closed.
    private static final int REFUSALS = 16;

    private static final long PAUSE_SECONDS = 1;

    private final int openMax;
    private final AtomicInteger open;
    private boolean pausing;

    /// @param connectionsMax limit of simultaneous clients
    /// @param open number of open connections of all listeners, counted by their gates
    public AcceptGate(int connectionsMax, AtomicInteger open) {
        this.openMax = connectionsMax + REFUSALS;
        this.open = open;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        open.incrementAndGet();
        adjust(ctx);
        ((Channel) accepted)
                .closeFuture()
                .addListener(_ -> {
                    open.decrementAndGet();
                    if (!ctx.executor().isShuttingDown()) {
                        ctx.executor().execute(() -> adjust(ctx));
                    }
                });
        ctx.fireChannelRead(accepted);
    }

    /// Accepting a connection failed, most likely for lack of file descriptors.
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.warn("Redis listener paused for a second: {}", cause.getMessage());
        pause(ctx);
    }

    private void pause(ChannelHandlerContext ctx) {
        pausing = true;
        ctx.channel().config().setAutoRead(false);
        ctx.executor()
                .schedule(
                        () -> {
                            pausing = false;
                            adjust(ctx);
                        },
                        PAUSE_SECONDS,
                        TimeUnit.SECONDS);
    }

    private void adjust(ChannelHandlerContext ctx) {
        if (pausing) {
            return;
        }
        if (open.get() < openMax) {
            ctx.channel().config().setAutoRead(true);
        } else {
            // the connections of another listener may end without a call of this method
            pause(ctx);
        }
    }
}

package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disconnects clients that neither read their answers nor complete their request or transaction,
/// while other clients wait for the memory that this occupies. Owned by the connection's event
/// loop.
final class StallWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

    private final Channel channel;
    private final ClientRegistry clients;
    private final RequestIntake intake;
    private final Future<?> checks;
    private long seen;
    private boolean wasWaiting;

    StallWatch(Channel channel, RequestDispatcher dispatcher, RequestIntake intake) {
        this.channel = channel;
        this.clients = dispatcher.clients();
        this.intake = intake;
        long millis = dispatcher.options().stall().toMillis();
        checks =
                channel.eventLoop()
                        .scheduleWithFixedDelay(this::check, millis, millis, TimeUnit.MILLISECONDS);
    }

    private void check() {
        ChannelOutboundBuffer out = channel.unsafe().outboundBuffer();
        long unsentBytes = out == null ? 0 : out.totalPendingWriteBytes() - out.currentProgress();
        long progress = intake.receivedBytes() - unsentBytes;
        // a long WATCH holds the memory of a request while it waits for that of transactions
        boolean receives = channel.config().isAutoRead() || intake.transactionMemory().isWaiting();
        boolean holdsMemory = unsentBytes > 0 || (intake.holdsUnfinished() && receives);
        boolean holdsBackOthers =
                (holdsMemory && clients.isShortOfMemory())
                        || (!intake.isReserving() && intake.transactionMemory().holdsBackOthers());
        // a connection that waited for memory at the last check could make no progress
        boolean isStalled = holdsBackOthers && progress == seen && !wasWaiting;
        wasWaiting = unsentBytes == 0 && intake.isReserving() && !holdsMemory;
        if (isStalled) {
            LOG.warn(
                    "closing the connection of {}: it neither reads nor sends, and other clients"
                            + " wait for memory",
                    channel.remoteAddress());
            var _ = channel.close();
        }
        seen = progress;
    }

    void end() {
        checks.cancel(false);
    }
}

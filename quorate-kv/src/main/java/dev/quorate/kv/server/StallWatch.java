package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.handler.CommandDispatcher;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Disconnects clients that neither read their answers nor complete their request, while other
/// clients wait for the memory that this occupies. Owned by the connection's event loop.
final class StallWatch {
    private static final Logger LOG = LoggerFactory.getLogger(StallWatch.class);

    private final Channel channel;
    private final ClientMemory memory;
    private final ClientMemory largeMemory;
    private final RequestIntake intake;
    private final Future<?> checks;
    private long seen;

    StallWatch(Channel channel, CommandDispatcher dispatcher, RequestIntake intake) {
        this.channel = channel;
        this.memory = dispatcher.memory();
        this.largeMemory = dispatcher.clients().largeMemory();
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
        // only while the client, not this node, causes the delay
        boolean receives =
                channel.config().isAutoRead() || (intake.isReserving() && !intake.waitsForLarge());
        boolean waitsForClient = unsentBytes > 0 || (intake.holdsUnfinished() && receives);
        if (waitsForClient && progress == seen && (memory.isShort() || largeMemory.isShort())) {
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

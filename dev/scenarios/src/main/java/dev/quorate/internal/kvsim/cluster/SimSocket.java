package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.sim.SimCluster;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;

/// A TCP connection between a simulated client and the production listener of a node.
public final class SimSocket {
    private static final InetSocketAddress ADDRESS =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    final StoreProcess node;
    private final SimCluster cluster;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Consumer<byte[]> received;
    private final Runnable reset;
    private final Direction requests = new Direction();
    private final Direction replies = new Direction();
    private boolean isOpen = true;

    /// Delivers in order, after a delay.
    private final class Direction {
        private final ArrayDeque<Runnable> packets = new ArrayDeque<>();
        private long heldUntilMicros;

        void add(Runnable packet) {
            packets.add(packet);
            if (packets.size() == 1) {
                cluster.after(100_000 + cluster.random().nextLong(2_000_000), this::deliver);
            }
        }

        private void deliver() {
            long heldMicros = heldUntilMicros - cluster.simulation().trueTimeMicros();
            if (heldMicros > 0) {
                cluster.after(1_000 * heldMicros, this::deliver);
                return;
            }
            List<Runnable> due = List.copyOf(packets);
            packets.clear();
            due.forEach(Runnable::run);
        }
    }

    SimSocket(
            SimCluster cluster,
            StoreProcess node,
            ClientInitializer listener,
            Consumer<byte[]> received,
            Runnable reset) {
        this.cluster = cluster;
        this.node = node;
        this.received = received;
        this.reset = reset;
        channel.freezeTime();
        channel.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        listener.serve(channel, ADDRESS, ADDRESS);
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isStalled() {
        return requests.heldUntilMicros > cluster.simulation().trueTimeMicros();
    }

    public void send(byte[] bytes) {
        atNode(() -> channel.writeInbound(Unpooled.wrappedBuffer(bytes)));
    }

    /// The client closes it. What it has sent before still arrives.
    public void close() {
        atNode(() -> {
            var _ = channel.close();
        });
    }

    private void atNode(Runnable action) {
        requests.add(() ->
                node.after(
                        0,
                        () -> {
                            if (isOpen && channel.isOpen()) {
                                action.run();
                            }
                        }));
    }

    /// Lets the listener work, and sends its replies.
    void pump() {
        channel.runPendingTasks();
        for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
            byte[] bytes = ByteBufUtil.getBytes(out);
            out.release();
            replies.add(() -> received.accept(bytes));
        }
        if (!channel.isOpen()) {
            crash();
        }
    }

    /// The node's end is gone.
    void crash() {
        if (isOpen) {
            isOpen = false;
            replies.add(reset);
        }
    }

    /// Holds the bytes of one direction back. Commands may so arrive long after their retries.
    public void stall(boolean ofRequests, Duration time) {
        (ofRequests ? requests : replies).heldUntilMicros =
                cluster.simulation().trueTimeMicros() + time.toNanos() / 1_000;
    }

    /// The client gets a reset instead of the replies that are still to come.
    public void breakAtClient() {
        reset.run();
    }
}

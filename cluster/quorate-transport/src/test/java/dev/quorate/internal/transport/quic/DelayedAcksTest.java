package dev.quorate.internal.transport.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DelayedAcksTest {
    private static final int SHORT_HEADER = 0x40;
    private static final int LONG_HEADER = 0xC0;

    private final DelayedAcks delayed = new DelayedAcks();
    private final EmbeddedChannel socket = new EmbeddedChannel(delayed);
    private int acks;

    @BeforeEach
    void countAcksOfABusySocket() {
        socket.freezeTime();
        socket.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelReadComplete(ChannelHandlerContext context) {
                                acks++;
                            }
                        });
        for (int read = 1; read < DelayedAcks.BUSY_READS; read++) {
            receive(SHORT_HEADER, 100);
        }
        socket.releaseInbound();
        acks = 0;
    }

    @Test
    void smallPacketsAreDeliveredAtOnceAndShareOneLateAck() {
        for (int round = 1; round <= 2; round++) {
            for (int read = 0; read < DelayedAcks.BUSY_READS; read++) {
                receive(SHORT_HEADER, 100);
            }
            assertThat(socket.inboundMessages()).hasSize(DelayedAcks.BUSY_READS * round);
            assertThat(acks).isEqualTo(round - 1);

            socket.advanceTimeBy(DelayedAcks.DELAY_NANOS, TimeUnit.NANOSECONDS);
            socket.runPendingTasks();
            assertThat(acks).isEqualTo(round);
        }
    }

    @Test
    void everySecondFullPacketIsAcknowledgedAtOnce() {
        for (int packet = 0; packet < 6; packet++) {
            receive(SHORT_HEADER, 9_000);
        }

        assertThat(acks).isEqualTo(3);
    }

    @Test
    void aQuietSocketNeedsNoTimer() {
        socket.advanceTimeBy(2 * DelayedAcks.DELAY_NANOS, TimeUnit.NANOSECONDS);

        receive(SHORT_HEADER, 100);

        assertThat(acks).isOne();
        assertThat(socket.runScheduledPendingTasks()).isNegative();
    }

    @Test
    void aHandshakeDoesNotWait() {
        receive(LONG_HEADER, 100);

        assertThat(acks).isOne();
    }

    @Test
    void aReplyDoesNotWait() {
        receive(SHORT_HEADER, 100);

        delayed.sendNow();
        socket.runPendingTasks();

        assertThat(acks).isOne();
    }

    private void receive(int firstByte, int bytes) {
        byte[] content = new byte[bytes];
        content[0] = (byte) firstByte;
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        socket.writeInbound(new DatagramPacket(Unpooled.wrappedBuffer(content), address));
    }
}

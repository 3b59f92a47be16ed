package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Invalid bytes may end their connection, but must not affect the node and its other links.
@Tag("full")
class HostileBytesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster = new TestCluster();
    private Node one;
    private Node three;

    @BeforeEach
    void linkTwoNodes() {
        one = cluster.start(N1);
        three = cluster.start(N3);
        three.peer(N1, one.address());
        await().atMost(TIMEOUT).until(() -> three.events().up.contains(N1));
    }

    @AfterEach
    void verifyThatTheLinkedNodesAreUnaffected() {
        assertThat(three.events().down).isEmpty();
        assertThat(three.links().send(N1, 0, frames("fine"))).isTrue();
        await().atMost(TIMEOUT).until(() -> one.events().texts(N3).contains("fine"));
        cluster.close();
    }

    @Test
    void garbageDatagramsAreIgnored() throws Exception {
        // half of them begin like the first packet of a connection
        Random random = new Random(7);
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int i = 0; i < 3000; i++) {
                byte[] bytes = new byte[1 + random.nextInt(1400)];
                random.nextBytes(bytes);
                if (i % 2 == 0 && bytes.length > 6) {
                    bytes[0] = (byte) 0xc3;
                    ByteBuffer.wrap(bytes).putInt(1, 1).put(5, (byte) 8);
                }
                socket.send(new DatagramPacket(bytes, bytes.length, one.address()));
            }
        }
        assertThat(one.events().frames.keySet()).doesNotContain(N2);
    }

    @Test
    void frameAboveTheLimitEndsTheConnection() throws Exception {
        ByteBuffer huge =
                ByteBuffer.allocate(8)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(Links.FRAME_BYTES_MAX + 1)
                        .putInt(0)
                        .flip();
        afterHello("a frame announces 4194305 bytes; at most 4194304 are allowed", huge);
    }

    @Test
    void frameOfNegativeLengthEndsTheConnection() throws Exception {
        ByteBuffer negative = ByteBuffer.wrap(new byte[] {-1, -1, -1, -1, 0});
        afterHello("a frame announces 4294967295 bytes", negative);
    }

    @Test
    void frameAboveTheLimitBeforeHelloEndsTheConnection() throws Exception {
        ByteBuffer huge = ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 127});
        refused("a frame announces 2130706432 bytes", huge);
    }

    @Test
    void garbageStreamEndsTheConnection() throws Exception {
        refused("the first frame is not a hello", lane(0), frames("GET / HTTP/1.1"));
    }

    @Test
    void truncatedHelloEndsTheConnection() throws Exception {
        refused("the hello cannot be read", lane(0), frames("\u0001short"));
    }

    @Test
    void unknownLaneEndsTheConnection() throws Exception {
        refused("unknown lane 9", lane(9), hello().frame());
    }

    @Test
    void dataBeforeHelloIsNotDelivered() throws Exception {
        refused("lane 1 before hello", lane(1), frames("early"));
        assertThat(one.events().frames).doesNotContainKey(N2);
    }

    @Test
    void laneOpenedTwiceEndsTheConnection() throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            QuicChannel channel = caller.connect(one.address());
            caller.stream(channel, lane(0), hello().frame());
            await().atMost(TIMEOUT).until(() -> caller.receivedBytes.get() > 0);
            caller.stream(channel, lane(0), frames("again"));
            await().atMost(TIMEOUT).until(() -> caller.closed != null);
            assertThat(caller.closed).contains("lane 0 was opened twice");
        }
    }

    @Test
    void closedLaneEndsTheConnection() throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            QuicChannel channel = caller.connect(one.address());
            QuicStreamChannel stream = caller.stream(channel, lane(0), hello().frame());
            await().atMost(TIMEOUT).until(() -> caller.receivedBytes.get() > 0);
            stream.shutdownOutput().await(5_000);
            await().atMost(TIMEOUT).until(() -> caller.closed != null);
            assertThat(caller.closed).contains("it closed a lane");
        }
    }

    @Test
    void connectionWithoutHelloIsClosedAfterTheTimeout() throws Exception {
        Node four =
                cluster.start(
                        new NodeId(4),
                        1,
                        0,
                        options ->
                                options.withTimeouts(
                                        Duration.ofMillis(500),
                                        Duration.ofSeconds(5),
                                        Duration.ofSeconds(1)));
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            QuicChannel channel = caller.connect(four.address());
            caller.stream(channel, lane(0));
            await().atMost(TIMEOUT).until(() -> caller.closed != null);
            assertThat(caller.closed).contains("no hello arrived in time");
        }
    }

    @Test
    void exceptionOfTheListenerLosesOnlyThatFrame() throws Exception {
        // given a listener that throws on frames of 6 bytes
        one.events().onFrame =
                frame -> {
                    if (frame.remaining() == 6) {
                        throw new IllegalStateException("thrown by the test");
                    }
                    return true;
                };

        // when
        assertThat(three.links().send(N1, 2, frames("failed", "failed", "good"))).isTrue();

        // then the next frame is received, and the link is still up
        await().atMost(TIMEOUT).until(() -> one.events().texts(N3).contains("good"));
        assertThat(one.events().refused)
                .anySatisfy(line -> assertThat(line).contains("this node failed on a frame"));
        LinkStats link = three.links().stats().getFirst();
        assertThat(link.breaker()).isEqualTo(LinkStats.Reach.REACHABLE);
        assertThat(link.losses()).isZero();
    }

    private void afterHello(String cause, ByteBuffer bytes) throws Exception {
        refused(cause, lane(0), hello().frame(), frames("good"), bytes);
        assertThat(one.events().texts(N2)).containsExactly("good");
    }

    private void refused(String cause, ByteBuffer... bytes) throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            QuicChannel channel = caller.connect(one.address());
            caller.stream(channel, bytes);
            await().atMost(TIMEOUT).until(() -> caller.closed != null);
            assertThat(caller.closed).startsWith("code 2").contains(cause);
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(one.events().refused)
                                .anySatisfy(line ->
                                        assertThat(line).contains("n2 at ").contains(cause)));
    }

    private Hello hello() {
        return new Hello(1, 1, 0, cluster.id, N2, 1, 1, "raw", 0, List.of(), ClusterVersion.LATEST);
    }

    private static ByteBuffer lane(int lane) {
        return ByteBuffer.wrap(new byte[] {(byte) lane});
    }
}

package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Recorded datagrams are replayed: while the link is up, after it was closed, and from another
/// address.
class ReplayTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int FRAMES = 50;

    @Test
    void replayedConnectionHasNoEffect() throws Exception {
        try (TestCluster cluster = new TestCluster()) {
            Node one = cluster.start(N1);
            Node two = cluster.start(N2);
            try (Recorder recorder = new Recorder(one.address());
                    DatagramSocket elsewhere = new DatagramSocket(0, loopback())) {
                // given a link through the recorder
                two.peer(N1, recorder.address());
                one.links().peers(Map.of(N2, two.address()));
                await().atMost(TIMEOUT).until(() -> two.events().up.contains(N1));
                List<String> sent =
                        IntStream.range(0, FRAMES).mapToObj(i -> "transfer " + i).toList();
                for (String text : sent) {
                    assertThat(two.links().send(N1, 1, frames(text))).isTrue();
                }
                await().atMost(TIMEOUT).until(() -> one.events().texts(N2).size() == FRAMES);

                // when they are replayed while the link is up, and from another address
                recorder.replay();
                recorder.replayBy(elsewhere);
                // then the link stays up, and no frame was received twice
                assertThat(two.links().send(N1, 1, frames("still here"))).isTrue();
                await().atMost(TIMEOUT).until(() -> one.events().texts(N2).contains("still here"));
                assertThat(two.events().down).isEmpty();

                // when they are replayed after the link was closed
                two.close();
                recorder.replay();
                recorder.replayBy(elsewhere);
                Node three = cluster.start(TestCluster.N3);
                one.links().peers(Map.of(TestCluster.N3, three.address()));
                three.peer(N1, one.address());
                await().atMost(TIMEOUT).until(() -> three.events().up.contains(N1));
                assertThat(three.links().send(N1, 0, frames("after"))).isTrue();
                await().atMost(TIMEOUT)
                        .until(() -> one.events().texts(TestCluster.N3).contains("after"));
                assertThat(one.events().texts(N2))
                        .startsWith(sent.toArray(new String[0]))
                        .hasSize(FRAMES + 1);
                assertThat(recorder.recorded).noneMatch(datagram -> contains(datagram, "transfer"));
            }
        }
    }

    private static boolean contains(byte[] datagram, String text) {
        return new String(datagram, StandardCharsets.ISO_8859_1).contains(text);
    }

    private static InetAddress loopback() {
        return InetAddress.getLoopbackAddress();
    }

    /// Forwards datagrams between a client and a node, and records those to the node.
    private static final class Recorder implements AutoCloseable {
        final List<byte[]> recorded = new CopyOnWriteArrayList<>();
        private final SocketAddress node;
        private final DatagramSocket front = new DatagramSocket(0, loopback());
        private final DatagramSocket back = new DatagramSocket(0, loopback());
        private volatile @Nullable SocketAddress caller;

        Recorder(InetSocketAddress node) throws IOException {
            this.node = node;
            pass(front, back);
            pass(back, front);
        }

        InetSocketAddress address() {
            return (InetSocketAddress) front.getLocalSocketAddress();
        }

        /// Sends all datagrams again, from the address from which the node received them first.
        void replay() throws IOException {
            replayBy(back);
        }

        void replayBy(DatagramSocket socket) throws IOException {
            for (byte[] datagram : recorded) {
                socket.send(new DatagramPacket(datagram, datagram.length, node));
            }
        }

        private void pass(DatagramSocket from, DatagramSocket to) {
            boolean fromFront = from.equals(front);
            Thread.ofVirtual()
                    .start(() -> {
                        byte[] buffer = new byte[65_535];
                        while (!from.isClosed()) {
                            DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                            try {
                                from.receive(packet);
                                byte[] bytes = Arrays.copyOf(buffer, packet.getLength());
                                if (fromFront) {
                                    caller = packet.getSocketAddress();
                                    recorded.add(bytes);
                                }
                                SocketAddress target = fromFront ? node : caller;
                                if (target != null) {
                                    to.send(new DatagramPacket(bytes, bytes.length, target));
                                }
                            } catch (IOException closing) {
                                // the datagram is lost
                            }
                        }
                    });
        }

        @Override
        public void close() {
            front.close();
            back.close();
        }
    }
}

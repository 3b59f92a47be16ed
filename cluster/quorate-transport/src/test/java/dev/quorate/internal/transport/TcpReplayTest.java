package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A recorded TCP connection is replayed.
@Tag("full")
class TcpReplayTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int FRAMES = 50;

    @Test
    void replayedConnectionHasNoEffect() throws Exception {
        try (TestCluster cluster = new TestCluster(TestCluster.Kind.TCP)) {
            Node one = cluster.start(N1);
            Node two = cluster.start(N2);
            try (Recorder recorder = new Recorder(one.address())) {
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
                assertThat(recorder.recorded()).isNotEmpty();

                // when all of it is replayed while the link is up
                recorder.replay();
                // then the link stays up, and no frame was received twice
                assertThat(two.links().send(N1, 1, frames("still here"))).isTrue();
                await().atMost(TIMEOUT).until(() -> one.events().texts(N2).contains("still here"));
                assertThat(two.events().down).isEmpty();

                // when it is replayed after the link was closed
                two.close();
                recorder.replay();
                assertThat(one.events().texts(N2))
                        .startsWith(sent.toArray(new String[0]))
                        .hasSize(FRAMES + 1);
                // and the recorded bytes are encrypted
                assertThat(recorder.recorded())
                        .extracting(bytes -> new String(bytes, StandardCharsets.ISO_8859_1))
                        .noneMatch(text -> text.contains("transfer"));
            }
        }
    }

    /// Forwards connections, and records the client's bytes on each.
    private static final class Recorder implements AutoCloseable {
        private final InetSocketAddress node;
        private final ServerSocket front =
                new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        private final List<ByteArrayOutputStream> sent = new CopyOnWriteArrayList<>();
        private final List<Socket> open = new CopyOnWriteArrayList<>();

        Recorder(InetSocketAddress node) throws IOException {
            this.node = node;
            Thread.ofVirtual().start(this::accept);
        }

        InetSocketAddress address() {
            return (InetSocketAddress) front.getLocalSocketAddress();
        }

        List<byte[]> recorded() {
            return sent.stream().map(ByteArrayOutputStream::toByteArray).toList();
        }

        /// Replays each connection on a new one, and waits until the node closes it.
        void replay() throws IOException {
            for (byte[] bytes : recorded()) {
                try (Socket again = new Socket(node.getAddress(), node.getPort())) {
                    again.setSoTimeout(10_000);
                    again.getOutputStream().write(bytes);
                    again.getOutputStream().flush();
                    var _ = again.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (java.net.SocketException closed) {
                    assertThat(closed).isNotNull();
                }
            }
        }

        private void accept() {
            while (!front.isClosed()) {
                try {
                    Socket caller = front.accept();
                    Socket called = new Socket(node.getAddress(), node.getPort());
                    open.addAll(List.of(caller, called));
                    ByteArrayOutputStream copy = new ByteArrayOutputStream();
                    sent.add(copy);
                    Thread.ofVirtual().start(() -> pass(caller, called, copy));
                    Thread.ofVirtual()
                            .start(() -> pass(called, caller, new ByteArrayOutputStream()));
                } catch (IOException closing) {
                    // closed by the test
                }
            }
        }

        private static void pass(Socket from, Socket to, ByteArrayOutputStream copy) {
            byte[] buffer = new byte[16 << 10];
            try (from;
                    to) {
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream();
                for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                    copy.write(buffer, 0, length);
                    out.write(buffer, 0, length);
                }
            } catch (IOException closing) {
                // one side closed the connection: close the other side too
            }
        }

        @Override
        public void close() throws IOException {
            front.close();
            for (Socket socket : open) {
                socket.close();
            }
        }
    }
}

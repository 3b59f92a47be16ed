package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Refused connections and invalid bytes over TCP.
@Tag("full")
class TcpRefusalTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster = new TestCluster(TestCluster.Kind.TCP);
    private Node one;

    @BeforeEach
    void start() {
        one = cluster.start(N1);
    }

    @AfterEach
    void stop() {
        assertThat(one.events().frames).doesNotContainKey(N2);
        cluster.close();
    }

    @Test
    void callerWithoutCertificateIsRefused() throws Exception {
        refused(null, hello(N2, 1).frame(), "TLS handshake failed");
    }

    @Test
    void certificateOfAnotherRootIsRefused() throws Exception {
        NodeIdentity foreign = ClusterCa.create(cluster.id).newIdentity(N2, DAY);
        cluster.pins.put(N2, foreign.spkiSha256());
        refused(foreign, hello(N2, 1).frame(), "its certificate is not trusted");
    }

    @Test
    void unknownNodeIsRefused() throws Exception {
        NodeIdentity unknown = cluster.ca.newIdentity(new NodeId(9), DAY);
        refused(unknown, hello(new NodeId(9), 1).frame(), "n9 is not a node of this cluster");
    }

    @Test
    void nodeWithAnotherKeyThanPinnedIsRefused() throws Exception {
        cluster.identity(N2);
        refused(
                cluster.ca.newIdentity(N2, DAY),
                hello(N2, 1).frame(),
                "n2 presented another key than the one pinned to it");
    }

    @Test
    void helloWithAnotherNodeThanTheCertificateIsRefused() throws Exception {
        refused(
                cluster.identity(N2),
                hello(new NodeId(3), 1).frame(),
                "its hello names n3, its certificate n2");
    }

    @Test
    void helloOfAnotherClusterIsRefused() throws Exception {
        Hello foreign =
                new Hello(
                        1,
                        1,
                        0,
                        new ClusterId(1, 1),
                        N2,
                        1,
                        1,
                        "raw",
                        0,
                        List.of(),
                        ClusterVersion.LATEST);
        refused(cluster.identity(N2), foreign.frame(), "it belongs to cluster 0000");
    }

    @Test
    void frameAboveTheLimitEndsTheConnection() throws Exception {
        refused(
                cluster.identity(N2),
                ByteBuffer.wrap(new byte[] {0, 0, 0, 127}),
                "a frame announces 2130706432 bytes");
    }

    @Test
    void dataBeforeHelloIsNotDelivered() throws Exception {
        refused(cluster.identity(N2), frames("early"), "the first frame is not a hello");
    }

    @Test
    void garbageInsteadOfTlsIsIgnored() throws Exception {
        try (Socket socket = new Socket(one.address().getAddress(), one.address().getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(drain(socket.getInputStream())).isLessThan(100);
        }
        Node two = cluster.start(N2);
        two.peer(N1, one.address());
        await().atMost(TIMEOUT).until(() -> two.events().up.contains(N1));
    }

    @Test
    void numberOfConnectionsWithoutHandshakeIsLimited() throws Exception {
        Node crowded =
                cluster.start(
                        new NodeId(4),
                        1,
                        0,
                        options ->
                                options.withTimeouts(
                                        Duration.ofMinutes(2),
                                        Duration.ofSeconds(20),
                                        Duration.ofSeconds(1)));
        List<Socket> silent = new ArrayList<>();
        try {
            await("one is refused")
                    .atMost(TIMEOUT)
                    .pollInSameThread()
                    .until(() -> {
                        // only 10 at a time: a full backlog would delay connections by seconds
                        for (int i = 0; i < 10; i++) {
                            silent.add(
                                    new Socket(
                                            crowded.address().getAddress(),
                                            crowded.address().getPort()));
                        }
                        return crowded.events().refused.stream()
                                .anyMatch(line -> line.contains("too many connections wait for"));
                    });
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
        Node three = cluster.start(new NodeId(3));
        three.peer(new NodeId(4), crowded.address());
        await().atMost(TIMEOUT).until(() -> three.events().up.contains(new NodeId(4)));
    }

    /// Connects, sends bytes, and verifies that node 1 refuses them with this reason.
    private void refused(@Nullable NodeIdentity identity, ByteBuffer bytes, String cause)
            throws Exception {
        var _ = new RawTcpClient(identity).exchange(one.address(), bytes);
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(one.events().refused)
                                .anySatisfy(line -> assertThat(line).contains(cause)));
    }

    /// Number of bytes received until the server closed the connection.
    private static int drain(InputStream in) throws IOException {
        int count = 0;
        while (in.read() >= 0) {
            count++;
        }
        return count;
    }

    private Hello hello(NodeId node, long bootEpoch) {
        return new Hello(
                1,
                1,
                0,
                cluster.id,
                node,
                bootEpoch,
                1,
                "raw",
                0,
                List.of(),
                ClusterVersion.LATEST);
    }
}

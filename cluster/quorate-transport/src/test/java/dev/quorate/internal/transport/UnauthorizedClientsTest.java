package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.EnrolmentReply.Refusal;
import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.transport.bulk.BulkFrames;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.internal.transport.enrolment.EnrolmentServer;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.transport.tcp.TcpFrames;
import dev.quorate.internal.transport.tls.CertificateBuilder;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.wire.FrameType;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.quic.QuicChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Unauthorized clients send every type of message, request transfers, and send the enrolment
/// requests that need a client certificate, over QUIC and TCP. All must be refused.
@Tag("full")
@Tag("always")
class UnauthorizedClientsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final NodeId N4 = new NodeId(4);

    private TestCluster cluster = new TestCluster();
    private final List<Bytes> transfers = new CopyOnWriteArrayList<>();
    private int bulkPort;
    private Node one;

    @AfterEach
    void stop() {
        cluster.close();
    }

    private void start(TestCluster.Kind kind) throws IOException {
        cluster = new TestCluster(kind);
        bulkPort = freePort();
        BulkOptions bulk = BulkOptions.DEFAULT.withPort(bulkPort);
        one = cluster.start(N1, 1, 0, options -> options.withBulk(bulk));
        one.links()
                .bulk()
                .serve((peer, request, offset) -> {
                    transfers.add(request);
                    throw new BulkRefused(BulkFailure.Code.NOT_FOUND, Outcome.Retry.NEVER, "no");
                });
    }

    /// Unauthorized clients, all of which claim to be node 2.
    enum UnauthorizedClient {
        /// No certificate.
        WITHOUT_CERTIFICATE,
        /// A certificate of another authority, for the pinned key.
        OF_ANOTHER_AUTHORITY,
        /// An expired certificate.
        EXPIRED,
        /// A valid certificate whose key was revoked.
        REVOKED,
        /// A certificate that is not valid for servers.
        FOR_CLIENTS_ONLY,
        /// A certificate for node 2's key with the name of node 3.
        WITH_ANOTHER_NODES_NAME,
        /// A revoked key, with a TLS session from before.
        REVOKED_WITH_A_SESSION
    }

    static Stream<Arguments> clientsAndTransports() {
        return Stream.of(TestCluster.Kind.values())
                .flatMap(kind ->
                        Stream.of(UnauthorizedClient.values())
                                .map(client -> Arguments.of(client, kind)));
    }

    @ParameterizedTest
    @MethodSource("clientsAndTransports")
    void unauthorizedClientsAreRefused(UnauthorizedClient kindOfClient, TestCluster.Kind kind)
            throws Exception {
        start(kind);
        KeyPair keys = NodeIdentity.newKeyPair();
        NodeIdentity good = cluster.ca.newIdentity(N2, keys, DAY);
        cluster.pins.put(N2, good.spkiSha256());
        cluster.identity(N3);
        try (TestClient client = client(kind, shown(kindOfClient, keys))) {
            if (kindOfClient == UnauthorizedClient.REVOKED_WITH_A_SESSION) {
                client.sendOnce(one.address(), hello(), frames("while valid"));
                await().atMost(TIMEOUT).until(() -> one.events().texts(N2).size() == 1);
            }
            if (kindOfClient == UnauthorizedClient.REVOKED
                    || kindOfClient == UnauthorizedClient.REVOKED_WITH_A_SESSION) {
                cluster.pins.remove(N2);
            }
            int receivedBytes = client.receivedBytes();
            for (FrameType type : FrameType.values()) {
                client.exchange(one.address(), hello(), frames(List.of(frame(type))));
            }
            client.transfer(bulkAddress(), hello(), transferRequest());
            assertThat(client.receivedBytes()).as("bytes received").isEqualTo(receivedBytes);
        }
        await().atMost(TIMEOUT).until(() -> !one.events().refused.isEmpty());
        assertThat(one.events().texts(N2)).hasSizeLessThan(2).isSubsetOf("while valid");
        assertThat(one.events().frames).doesNotContainKey(N3);
        assertThat(transfers).isEmpty();
    }

    /// The same messages are accepted from a node.
    @ParameterizedTest
    @EnumSource
    void nodeWithAValidCertificateIsServed(TestCluster.Kind kind) throws Exception {
        start(kind);
        try (TestClient client = client(kind, cluster.identity(N2))) {
            for (FrameType type : FrameType.values()) {
                client.sendOnce(one.address(), hello(), frames(List.of(frame(type))));
            }
            await().atMost(TIMEOUT)
                    .until(() -> one.events().frames.get(N2).size() == FrameType.values().length);
            client.transfer(bulkAddress(), hello(), transferRequest());
            await().atMost(TIMEOUT).until(() -> transfers.size() == 1);
            assertThat(client.receivedBytes()).isPositive();
        }
    }

    /// A node with a valid certificate sends a hello with the id of another node.
    @ParameterizedTest
    @EnumSource
    void nodeCannotClaimAnotherNodeId(TestCluster.Kind kind) throws Exception {
        start(kind);
        cluster.identity(N2);
        try (TestClient client = client(kind, cluster.identity(N4))) {
            client.exchange(one.address(), hello(), frames("as another"));
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(one.events().refused)
                                .anySatisfy(line ->
                                        assertThat(line)
                                                .contains("its hello names n2, its certificate")));
        assertThat(one.events().frames).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "REVOKED_WITH_A_SESSION")
    void enrolmentTreatsUnauthorizedClientsAsUnknown(UnauthorizedClient kindOfClient)
            throws IOException {
        cluster.identity(N1);
        KeyPair keys = NodeIdentity.newKeyPair();
        NodeIdentity good = cluster.ca.newIdentity(N2, keys, DAY);
        if (kindOfClient != UnauthorizedClient.REVOKED) {
            cluster.pins.put(N2, good.spkiSha256());
        }
        cluster.identity(N3);
        List<Object> callers = new CopyOnWriteArrayList<>();
        LiveIdentity identity = new LiveIdentity(cluster.identity(N1));
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (EnrolmentServer server =
                EnrolmentServer.start(
                        any,
                        identity,
                        cluster.pins::get,
                        (caller, request) -> {
                            callers.add(caller == null ? "unknown" : caller);
                            return new Refusal(Retry.NEVER, "unknown client");
                        })) {
            NodeIdentity shown = shown(kindOfClient, keys);
            NodeIdentity caller = shown == null ? anonymous(good) : shown;
            assertThatThrownBy(() ->
                            Enrolment.fetchIssuer(
                                    caller,
                                    node -> cluster.identity(N1).spkiSha256(),
                                    N1,
                                    "127.0.0.1:" + server.address().getPort(),
                                    cluster.ca.rootSha256()))
                    .isInstanceOf(IOException.class);
        }
        assertThat(callers).isSubsetOf("unknown");
    }

    /// A client that trusts the server, but has no certificate that the server trusts.
    private NodeIdentity anonymous(NodeIdentity good) {
        ClusterCa own = ClusterCa.create(cluster.id);
        return NodeIdentity.of(
                good.key(),
                List.of(own.issue(N2, good.request().key(), DAY)),
                List.of(cluster.ca.root(), own.root()));
    }

    private @Nullable NodeIdentity shown(UnauthorizedClient kindOfClient, KeyPair keys) {
        ClusterCa ca = cluster.ca;
        return switch (kindOfClient) {
            case WITHOUT_CERTIFICATE -> null;
            case OF_ANOTHER_AUTHORITY -> ClusterCa.create(cluster.id).newIdentity(N2, keys, DAY);
            case EXPIRED -> ca.newIdentity(N2, keys, Duration.ofMinutes(-1));
            case REVOKED, REVOKED_WITH_A_SESSION -> ca.newIdentity(N2, keys, DAY);
            case WITH_ANOTHER_NODES_NAME -> ca.newIdentity(N3, keys, DAY);
            case FOR_CLIENTS_ONLY ->
                    NodeIdentity.of(
                            keys.getPrivate(),
                            List.of(
                                    CertificateBuilder.leaf(
                                            ca,
                                            new NodeName(cluster.id, N2),
                                            keys.getPublic(),
                                            Instant.now(),
                                            DAY,
                                            new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth))),
                            List.of(ca.root()));
        };
    }

    private InetSocketAddress bulkAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), bulkPort);
    }

    private static byte[] frame(FrameType type) {
        byte[] frame = new byte[64];
        frame[0] = (byte) type.number();
        return frame;
    }

    private static ByteBuffer transferRequest() {
        return BulkFrames.encode(new BulkFrames.Request(0, 1 << 16, Bytes.utf8("all there is")));
    }

    private ByteBuffer hello() {
        return new Hello(1, 1, 0, cluster.id, N2, 1, 1, "raw", 0, List.of(), ClusterVersion.LATEST)
                .frame();
    }

    private static int freePort() throws IOException {
        try (ServerSocket tcp = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return tcp.getLocalPort();
        }
    }

    private static TestClient client(TestCluster.Kind kind, @Nullable NodeIdentity shown) {
        return switch (kind) {
            case QUIC -> new QuicTestClient(new RawQuicClient(RawQuicClient.tls(shown)));
            case TCP -> new TcpTestClient(new RawTcpClient(shown));
        };
    }

    /// Client for one of the protocols; resumes its TLS sessions.
    private interface TestClient extends AutoCloseable {
        /// Sends frames and waits until the server closes the connection.
        void exchange(InetSocketAddress to, ByteBuffer... frames) throws Exception;

        /// Sends frames, waits until the server has received them, and closes the connection.
        void sendOnce(InetSocketAddress to, ByteBuffer... frames) throws Exception;

        /// Sends hello, then requests a transfer.
        void transfer(InetSocketAddress to, ByteBuffer hello, ByteBuffer request) throws Exception;

        /// Number of bytes received so far.
        int receivedBytes();

        @Override
        void close();
    }

    private record QuicTestClient(RawQuicClient caller) implements TestClient {
        private static final ByteBuffer LANE = ByteBuffer.wrap(new byte[] {0});
        private static final ByteBuffer TRANSFER = ByteBuffer.wrap(new byte[] {(byte) 0xB1});

        @Override
        public void exchange(InetSocketAddress to, ByteBuffer... frames) throws Exception {
            try {
                QuicChannel channel = caller.connect(to);
                caller.stream(channel, onLane(frames));
                assertThat(channel.closeFuture().await(TIMEOUT.toMillis())).isTrue();
            } catch (ExecutionException | TimeoutException refusedEarly) {
                // refused in the handshake
                assertThat(refusedEarly).isNotNull();
            }
        }

        @Override
        public void sendOnce(InetSocketAddress to, ByteBuffer... frames) throws Exception {
            int before = caller.receivedBytes.get();
            QuicChannel channel = caller.connect(to);
            caller.stream(channel, onLane(frames));
            await().atMost(TIMEOUT).until(() -> caller.receivedBytes.get() > before);
            channel.close().await(5_000);
        }

        @Override
        public void transfer(InetSocketAddress to, ByteBuffer hello, ByteBuffer request)
                throws Exception {
            try {
                int before = caller.receivedBytes.get();
                QuicChannel channel = caller.connect(to);
                caller.stream(channel, LANE.duplicate(), hello);
                await().atMost(TIMEOUT)
                        .until(() -> !channel.isOpen() || caller.receivedBytes.get() > before);
                caller.stream(channel, TRANSFER.duplicate(), request);
            } catch (ExecutionException | TimeoutException refusedEarly) {
                assertThat(refusedEarly).isNotNull();
            }
        }

        @Override
        public int receivedBytes() {
            return caller.receivedBytes.get();
        }

        @Override
        public void close() {
            caller.close();
        }

        private static ByteBuffer[] onLane(ByteBuffer... frames) {
            return Stream.concat(Stream.of(LANE.duplicate()), Stream.of(frames))
                    .toArray(ByteBuffer[]::new);
        }
    }

    private static final class TcpTestClient implements TestClient {
        private final RawTcpClient client;
        private final AtomicInteger receivedBytes = new AtomicInteger();

        TcpTestClient(RawTcpClient client) {
            this.client = client;
        }

        @Override
        public void exchange(InetSocketAddress to, ByteBuffer... frames) throws IOException {
            receivedBytes.addAndGet(client.exchange(to, frames));
        }

        @Override
        public void sendOnce(InetSocketAddress to, ByteBuffer... frames) throws IOException {
            // the server closes the connection when it reads the last frame
            ByteBuffer[] all = Arrays.copyOf(frames, frames.length + 1);
            all[frames.length] = goodbye();
            exchange(to, all);
        }

        @Override
        public void transfer(InetSocketAddress to, ByteBuffer hello, ByteBuffer request)
                throws IOException {
            exchange(to, hello, request);
        }

        @Override
        public int receivedBytes() {
            return receivedBytes.get();
        }

        private static ByteBuffer goodbye() {
            return frames(List.of(new byte[] {(byte) TcpFrames.CLOSE, 0, 0}));
        }

        @Override
        public void close() {
            // each call closes its own connection
        }
    }
}

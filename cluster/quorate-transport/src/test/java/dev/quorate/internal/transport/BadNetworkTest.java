package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.transport.TestCluster.Recorder;
import dev.quorate.internal.transport.link.Breaker;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Links over a network that loses, duplicates and reorders datagrams, and after changes of
/// addresses.
class BadNetworkTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final UdpRelay.Conditions BAD = new UdpRelay.Conditions(0.01, 0.01, 8);
    private static final int OUTSTANDING = 200;

    private final TestCluster cluster = new TestCluster();
    private final List<UdpRelay> relays = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        for (UdpRelay relay : relays) {
            relay.close();
        }
    }

    @Test
    @Tag("full")
    void closingDialsInTheirHandshakesNeverBlocksABusyLoop() throws Exception {
        Node callee = cluster.start(N2);
        List<Node> callers = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            Duration handshake = Duration.ofMillis(100 + 30 * i);
            Node caller =
                    cluster.start(
                            new NodeId(10 + i),
                            1,
                            0,
                            options ->
                                    options.withTimeouts(
                                                    handshake,
                                                    Duration.ofSeconds(5),
                                                    Duration.ofSeconds(1))
                                            .withRedial(
                                                    Duration.ofMillis(1), Duration.ofMillis(2)));
            callers.add(caller);
            relay(callee, new UdpRelay.Conditions(0.3, 0.2, 10 + 10 * (i % 4)), i);
        }
        Random random = new Random(1);
        for (int round = 0; round < 60; round++) {
            List<CompletableFuture<Void>> turns = new ArrayList<>();
            for (int i = 0; i < callers.size(); i++) {
                Node caller = callers.get(i);
                caller.peer(N2, relays.get(i).address());
                long busyNanos = random.nextLong(300_000_000);
                Executor loop =
                        Objects.<Executor>requireNonNullElse(
                                caller.links().sharedLoop(), Runnable::run);
                turns.add(
                        CompletableFuture.runAsync(
                                () -> {
                                    LockSupport.parkNanos(busyNanos);
                                    caller.links().peers(Map.of());
                                },
                                CompletableFuture.delayedExecutor(
                                        random.nextInt(200), TimeUnit.MILLISECONDS, loop)));
            }
            turns.forEach(turn -> assertThat(turn).succeedsWithin(TIMEOUT));
        }
    }

    @Test
    void requestsAreAnsweredOnceDespiteLossRepetitionAndReordering() throws Exception {
        // given two nodes behind bad networks, the second of which sends every frame back
        Node one = cluster.start(N1, 1, 0, BadNetworkTest::withLongTimeouts);
        Node two = cluster.start(N2, 1, 0, BadNetworkTest::withLongTimeouts);
        UdpRelay there = relay(two, BAD, 1);
        UdpRelay back = relay(one, BAD, 2);
        two.events().onFrame =
                frame -> {
                    int lane = frame.get(frame.position()) - '0';
                    Bytes content = Bytes.read(frame.duplicate(), frame.remaining());
                    two.links().send(N1, lane, frames(List.of(content.toByteArray())));
                    return true;
                };
        Semaphore window = new Semaphore(OUTSTANDING);
        one.events().onFrame =
                frame -> {
                    window.release();
                    return true;
                };
        one.peer(N2, there.address());
        two.peer(N1, back.address());
        await().atMost(TIMEOUT)
                .until(() -> one.events().up.contains(N2) && two.events().up.contains(N1));

        // when 200 requests are outstanding at any time, on all lanes
        int requests = 5_000;
        for (int i = 0; i < requests; i++) {
            assertThat(window.tryAcquire(60, TimeUnit.SECONDS)).as("answer to come").isTrue();
            int lane = i % Links.LANES;
            assertThat(one.links().send(N2, lane, frames(lane + ":" + i))).isTrue();
        }

        // then each is answered once, in order on its lane, without a new connection
        await().atMost(TIMEOUT).until(() -> one.events().texts(N2).size() == requests);
        for (int lane = 0; lane < Links.LANES; lane++) {
            String prefix = lane + ":";
            List<String> expected = new ArrayList<>();
            for (int i = lane; i < requests; i += Links.LANES) {
                expected.add(prefix + i);
            }
            for (Recorder recorder : List.of(one.events(), two.events())) {
                assertThat(recorder == one.events() ? recorder.texts(N2) : recorder.texts(N1))
                        .filteredOn(text -> text.startsWith(prefix))
                        .isEqualTo(expected);
            }
        }
        assertThat(one.events().down).isEmpty();
        assertThat(two.events().down).isEmpty();
        assertThat(there.lost()).isPositive();
        assertThat(there.repeated()).isPositive();
        assertThat(there.overtaken()).isPositive();
    }

    @Test
    void framesAreEncryptedOnTheNetwork() throws Exception {
        // given
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        UdpRelay relay = relay(two, UdpRelay.Conditions.PERFECT, 3);
        one.peer(N2, relay.address());
        await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
        String secret = "the launch code is 0000-1111";

        // when
        for (int i = 0; i < 100; i++) {
            assertThat(one.links().send(N2, i % Links.LANES, frames(secret + i))).isTrue();
        }
        await().atMost(TIMEOUT).until(() -> two.events().texts(N1).size() == 100);

        // then the datagrams contain neither the text nor the cluster id
        assertThat(relay.datagrams()).isGreaterThan(10);
        assertThat(relay.hasRecorded("launch code".getBytes(StandardCharsets.UTF_8))).isFalse();
        assertThat(relay.hasRecorded(helloStart())).isFalse();
        assertThat(relay.hasRecorded(cluster.id.toString().getBytes(StandardCharsets.UTF_8)))
                .isFalse();
        // the unencrypted frame contains the text
        assertThat(new String(Bytes.read(frames(secret), 32).toByteArray(), StandardCharsets.UTF_8))
                .contains("launch code");
    }

    @Test
    void linksAreReestablishedAfterAllAddressesChanged() throws Exception {
        // given three nodes that reach each other through relays
        List<NodeId> ids = List.of(N1, N2, N3);
        List<Node> nodes = ids.stream().map(cluster::start).toList();
        introduceThroughRelays(nodes);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> nodes.forEach(n -> assertThat(n.events().up).hasSize(2)));

        try (Traffic traffic = new Traffic(nodes)) {
            traffic.awaitFrames();

            // when all relays are replaced by relays at other addresses
            for (UdpRelay relay : relays) {
                relay.close();
            }
            relays.clear();
            introduceThroughRelays(nodes);

            // then all links are re-established, and carry frames
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> nodes.forEach(n -> assertThat(n.events().up).hasSize(4)));
            traffic.awaitFrames();
        }
        for (Node from : nodes) {
            for (Node to : nodes) {
                if (!from.equals(to)) {
                    assertThat(from.links().send(to.id(), 1, frames("moved"))).isTrue();
                    await().atMost(TIMEOUT)
                            .until(() -> to.events().texts(from.id()).contains("moved"));
                }
            }
        }
    }

    @Test
    void unreachablePeerOpensTheBreakerAndAProbeClosesIt() throws Exception {
        // given a peer behind a relay that drops all datagrams
        Node one =
                cluster.start(
                        N1,
                        1,
                        0,
                        options ->
                                options.withTimeouts(
                                                Duration.ofMillis(400),
                                                Duration.ofMillis(700),
                                                Duration.ofMillis(100))
                                        .withRedial(Duration.ofMillis(20), Duration.ofMillis(100)));
        Node two = cluster.start(N2);
        InetSocketAddress nowhere;
        try (UdpRelay relay = new UdpRelay(two.address(), new UdpRelay.Conditions(1, 0, 0), 4)) {
            nowhere = relay.address();
            one.peer(N2, nowhere);
            await().atMost(TIMEOUT)
                    .until(
                            () -> one.links().stats().getFirst().breaker(),
                            reach -> reach == LinkStats.Reach.UNREACHABLE);
            LinkStats dead = one.links().stats().getFirst();
            assertThat(dead.up()).isFalse();
            assertThat(dead.dials()).isGreaterThanOrEqualTo(Breaker.FAULTS_MAX);
            assertThat(one.links().send(N2, 0, frames("lost"))).isFalse();
            assertThat(one.links().stats().getFirst().framesRefused()).isEqualTo(1);
        }

        // when the peer is reached directly
        one.peer(N2, two.address());

        // then
        await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
        assertThat(one.links().send(N2, 0, frames("back"))).isTrue();
        await().atMost(TIMEOUT).until(() -> two.events().texts(N1).contains("back"));
        await().atMost(TIMEOUT).until(() -> one.links().stats().getFirst().rttMicros() > 0);
        LinkStats live = one.links().stats().getFirst();
        assertThat(live.breaker()).isEqualTo(LinkStats.Reach.REACHABLE);
        assertThat(live.up()).isTrue();
        assertThat(live.bytesOut()).isEqualTo(8);
        assertThat(live.framesOut()).isEqualTo(1);
    }

    /// Sends numbered frames between all nodes until it is closed.
    private static final class Traffic implements AutoCloseable {
        private final List<Node> nodes;
        private final Thread sender;
        private volatile boolean stopping;

        Traffic(List<Node> nodes) {
            this.nodes = nodes;
            sender = Thread.ofPlatform().daemon().start(this::run);
        }

        private void run() {
            for (int i = 0; !stopping; i++) {
                for (Node from : nodes) {
                    for (Node to : nodes) {
                        if (!from.equals(to)) {
                            // frames sent during the interruption are lost
                            var _ = from.links().send(to.id(), 2, frames("count " + i));
                        }
                    }
                }
                LockSupport.parkNanos(this, 500_000);
            }
        }

        /// Waits until every node has received more frames from all others.
        void awaitFrames() {
            for (Node to : nodes) {
                for (Node from : nodes) {
                    if (!from.equals(to)) {
                        int before = counted(to, from).size();
                        await().atMost(TIMEOUT).until(() -> counted(to, from).size() > before + 50);
                    }
                }
            }
        }

        private static List<Integer> counted(Node to, Node from) {
            return to.events().texts(from.id()).stream()
                    .filter(text -> text.startsWith("count "))
                    .map(text -> Integer.valueOf(text.substring(6)))
                    .toList();
        }

        /// Verifies that no frame was received twice or out of order.
        @Override
        public void close() {
            stopping = true;
            await().atMost(TIMEOUT).until(() -> !sender.isAlive());
            for (Node to : nodes) {
                for (Node from : nodes) {
                    if (!from.equals(to)) {
                        assertThat(counted(to, from)).isSorted().doesNotHaveDuplicates();
                    }
                }
            }
        }
    }

    private void introduceThroughRelays(List<Node> nodes) throws Exception {
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (Node node : nodes) {
            addresses.put(node.id(), relay(node, UdpRelay.Conditions.PERFECT, 5).address());
        }
        nodes.forEach(node -> node.links().peers(addresses));
    }

    private UdpRelay relay(Node to, UdpRelay.Conditions conditions, long seed) throws Exception {
        UdpRelay relay = new UdpRelay(to.address(), conditions, seed);
        relays.add(relay);
        return relay;
    }

    /// Timeouts that a slow test machine does not exceed.
    private static LinksOptions withLongTimeouts(LinksOptions options) {
        return options.withTimeouts(
                Duration.ofSeconds(20), Duration.ofSeconds(30), Duration.ofSeconds(1));
    }

    /// The cluster id as every hello contains it.
    private byte[] helloStart() {
        return ByteBuffer.allocate(16)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(cluster.id.high())
                .putLong(cluster.id.low())
                .array();
    }
}

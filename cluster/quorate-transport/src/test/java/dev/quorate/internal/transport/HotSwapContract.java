package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.types.NodeId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Replaces certificates and roots while two nodes exchange frames.
abstract class HotSwapContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int WINDOW = 256;

    private final TestCluster cluster = new TestCluster();
    private final ClusterCa next = ClusterCa.create(cluster.id);
    private final TestCluster.Kind kind;
    private final TestNode one;
    private final TestNode two;

    HotSwapContract(TestCluster.Kind kind) {
        this.kind = kind;
        one = new TestNode(N1, Duration.ofSeconds(30));
        two = new TestNode(N2, Duration.ofSeconds(30));
    }

    @AfterEach
    void stop() {
        one.close();
        two.close();
    }

    @Test
    void certificatesAndRootAreReplacedUnderLoadWithoutLosingAFrame() {
        link(one, two);
        exchangeFrames();
        List<X509Certificate> old = List.of(cluster.ca.root());
        List<X509Certificate> both = List.of(cluster.ca.root(), next.root());

        // renew the certificates, one after the other
        one.replaceIdentity(cluster.ca, old);
        one.awaitCertificateReachedPeer(two);
        exchangeFrames();
        two.replaceIdentity(cluster.ca, old);
        two.awaitCertificateReachedPeer(one);
        exchangeFrames();
        // trust the next root in addition to the old one, then use it
        one.replaceIdentity(cluster.ca, both);
        exchangeFrames();
        two.replaceIdentity(cluster.ca, both);
        exchangeFrames();
        one.replaceIdentity(next, both);
        exchangeFrames();
        two.replaceIdentity(next, both);
        exchangeFrames();
        // remove the old root after every node has a new certificate
        one.awaitCertificateReachedPeer(two);
        two.awaitCertificateReachedPeer(one);
        one.replaceIdentity(next, List.of(next.root()));
        two.replaceIdentity(next, List.of(next.root()));
        one.awaitCertificateReachedPeer(two);
        two.awaitCertificateReachedPeer(one);
        exchangeFrames();

        assertThat(one.down).isEmpty();
        assertThat(two.down).isEmpty();
        assertThat(one.refused).isEmpty();
        assertThat(two.refused).isEmpty();
    }

    @Test
    void peerWithTheOldRootIsDisconnectedAfterTheGracePeriod() {
        TestNode strict = new TestNode(new NodeId(3), Duration.ZERO);
        try {
            link(strict, two);
            strict.replaceIdentity(next, List.of(next.root()));
            await().atMost(TIMEOUT).until(() -> !strict.refused.isEmpty());
            assertThat(strict.refused.iterator().next()).contains("its certificate is not trusted");
            await().atMost(TIMEOUT).until(() -> !strict.down.isEmpty());
        } finally {
            strict.close();
        }
    }

    @Test
    void identityOfAnotherNodeIsRefused() {
        NodeIdentity other = cluster.ca.newIdentity(N2, DAY);
        assertThatThrownBy(() -> one.live.replace(other))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("it belongs to another node");
    }

    private void link(TestNode a, TestNode b) {
        a.links.peers(Map.of(b.id, b.links.localAddress()));
        b.links.peers(Map.of(a.id, a.links.localAddress()));
        await().atMost(TIMEOUT).until(() -> a.up.get() == 1 && b.up.get() == 1);
    }

    /// Sends 1,000 frames in each direction, and waits until all have arrived.
    private void exchangeFrames() {
        for (int i = 0; i < 1000; i++) {
            one.send(two);
            two.send(one);
        }
        await().atMost(TIMEOUT).until(() -> two.received.size() == one.sent);
        await().atMost(TIMEOUT).until(() -> one.received.size() == two.sent);
    }

    private final class TestNode implements Links.Listener {
        final NodeId id;
        final KeyPair keys = NodeIdentity.newKeyPair();
        final LiveIdentity live;
        final Links links;
        final AtomicInteger up = new AtomicInteger();
        final Set<String> down = ConcurrentHashMap.newKeySet();
        final Set<String> refused = ConcurrentHashMap.newKeySet();
        final Set<Integer> received = ConcurrentHashMap.newKeySet();
        final Set<String> duplicates = ConcurrentHashMap.newKeySet();
        int sent;

        TestNode(NodeId id, Duration grace) {
            this.id = id;
            live = new LiveIdentity(identity(cluster.ca, List.of(cluster.ca.root())), grace);
            cluster.pins.put(id, live.now().spkiSha256());
            InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            LinksOptions options =
                    LinksOptions.of(cluster.id, id, 1, "test", any, cluster.pins::get);
            links =
                    switch (kind) {
                        case QUIC -> Links.overQuic(options, live, this);
                        case TCP -> Links.overTcp(options, live, this);
                    };
        }

        NodeIdentity identity(ClusterCa ca, List<X509Certificate> roots) {
            return NodeIdentity.of(
                    keys.getPrivate(), List.of(ca.issue(id, keys.getPublic(), DAY)), roots);
        }

        void replaceIdentity(ClusterCa ca, List<X509Certificate> roots) {
            live.replace(identity(ca, roots));
        }

        void send(TestNode to) {
            if (sent - to.received.size() >= WINDOW) {
                await().atMost(TIMEOUT)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> sent - to.received.size() < WINDOW);
            }
            assertThat(links.send(to.id, sent % Links.LANES, frames(Integer.toString(sent))))
                    .as("%s sends frame %d", id, sent)
                    .isTrue();
            sent++;
        }

        /// Waits until the peer receives frames on a connection with this node's current
        /// certificate.
        void awaitCertificateReachedPeer(TestNode to) {
            X509Certificate now = live.now().chain().getFirst();
            await().atMost(TIMEOUT).until(() -> now.equals(to.certificateOf(id)));
        }

        /// The certificate on the newest connection from a peer.
        @Nullable X509Certificate certificateOf(NodeId peer) {
            return ((NodeLinks) links).certificateOf(peer).join();
        }

        @Override
        public void linkUp(NodeId peer) {
            up.incrementAndGet();
        }

        @Override
        public void linkDown(NodeId peer, String cause) {
            down.add(peer + ": " + cause);
        }

        @Override
        public void received(NodeId from, ByteBuffer frame) {
            byte[] text = new byte[frame.remaining()];
            frame.get(text);
            int number =
                    Integer.parseInt(new String(text, java.nio.charset.StandardCharsets.UTF_8));
            if (!received.add(number)) {
                duplicates.add(from + ": " + number);
            }
        }

        @Override
        public void refused(String who, String cause) {
            refused.add(cause);
        }

        void close() {
            assertThat(duplicates).isEmpty();
            links.close();
        }
    }
}

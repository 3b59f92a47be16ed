package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Refused connections and the reported reasons. The link between nodes 1 and 3 must not be
/// affected.
@Tag("full")
class RefusalTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster = new TestCluster();
    private Node one;
    private Node three;

    @BeforeEach
    void linkTwoNodes() {
        one = cluster.start(N1);
        three = cluster.start(N3);
        cluster.introduce(one, three);
        await().atMost(TIMEOUT)
                .until(() -> one.events().up.contains(N3) && three.events().up.contains(N1));
    }

    @AfterEach
    void verifyThatTheLinkedNodesAreUnaffected() {
        assertThat(one.events().down).isEmpty();
        assertThat(three.events().down).isEmpty();
        assertThat(one.links().send(N3, 0, frames("fine"))).isTrue();
        assertThat(three.links().send(N1, 0, frames("fine"))).isTrue();
        await().atMost(TIMEOUT).until(() -> three.events().texts(N1).contains("fine"));
        await().atMost(TIMEOUT).until(() -> one.events().texts(N3).contains("fine"));
        cluster.close();
    }

    @Test
    void certificateOfAnotherRootIsRefused() throws Exception {
        cluster.identity(N2);
        NodeIdentity foreign = ClusterCa.create(cluster.id).newIdentity(N2, DAY);
        refusedInTls(foreign, "its certificate is not trusted");
    }

    @Test
    void selfSignedCertificateIsRefused() throws Exception {

        ClusterCa own = ClusterCa.create(cluster.id);
        KeyPair keys = NodeIdentity.newKeyPair();
        NodeIdentity leaf = own.newIdentity(N2, keys, DAY);
        cluster.pins.put(N2, leaf.spkiSha256());
        refusedInTls(leaf, "its certificate is not trusted");
    }

    @Test
    void callerWithoutCertificateIsRefused() throws Exception {
        refusedInTls(null, "before it showed a certificate");
    }

    @Test
    void expiredCertificateIsRefused() throws Exception {
        NodeIdentity expired = cluster.ca.newIdentity(N2, Duration.ofMinutes(-1));
        cluster.pins.put(N2, expired.spkiSha256());
        refusedInTls(expired, "its certificate is not trusted: NotAfter");
    }

    @Test
    void nodeOfAnotherClusterUnderTheSameRootIsRefused() throws Exception {
        KeyPair keys = NodeIdentity.newKeyPair();
        NodeName elsewhere = new NodeName(new ClusterId(7, 7), N2);
        NodeIdentity foreign =
                NodeIdentity.of(
                        keys.getPrivate(),
                        List.of(cluster.ca.issue(elsewhere, keys.getPublic(), DAY)),
                        List.of(cluster.ca.root()));
        cluster.pins.put(N2, foreign.spkiSha256());
        refusedInTls(foreign, "it belongs to cluster 00000000000000070000000000000007");
    }

    @Test
    void unknownNodeIsRefused() throws Exception {
        NodeIdentity unknown = cluster.ca.newIdentity(new NodeId(9), DAY);
        refusedInTls(unknown, "n9 is not a node of this cluster, or its identity was revoked");
    }

    @Test
    void nodeWithAnotherKeyThanPinnedIsRefused() throws Exception {
        cluster.identity(N2);
        NodeIdentity other = cluster.ca.newIdentity(N2, DAY);
        refusedInTls(other, "n2 presented another key than the one pinned to it");
    }

    @Test
    void nodeWithTheNameOfThisNodeIsRefused() throws Exception {
        refusedInTls(cluster.identity(N1), "its certificate names n1, which is this node");
    }

    @Test
    void certificateIsCheckedOnEveryConnection() throws Exception {
        NodeIdentity two = cluster.identity(N2);
        // a client that offers to resume its TLS session
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(two))) {
            for (int times = 1; times <= 3; times++) {
                int answered = caller.receivedBytes.get();
                QuicChannel channel = caller.connect(one.address());
                caller.stream(channel, lane(0), hello(N2, 1).frame());
                await().atMost(TIMEOUT).until(() -> caller.receivedBytes.get() > answered);
                channel.close().await(5_000);
                // once each in the handshake, when the connection becomes active, and at hello
                assertThat(cluster.pinLookups).containsEntry(N2, 3 * times);
            }
        }
    }

    @Test
    void revokedNodeIsRefusedDespiteItsTlsSession() throws Exception {
        // given a client that was served once and has a TLS session
        NodeIdentity two = cluster.identity(N2);
        QuicSslContext tls = RawQuicClient.tls(two);
        try (RawQuicClient caller = new RawQuicClient(tls)) {
            QuicChannel first = caller.connect(one.address());
            caller.stream(first, lane(0), hello(N2, 1).frame(), frames("while pinned"));
            await().atMost(TIMEOUT).until(() -> one.events().texts(N2).contains("while pinned"));
            first.close().await(5_000);

            // when it is revoked and connects again
            cluster.pins.remove(N2);
            connectAndSend(caller, hello(N2, 1), "while revoked");

            // then
            awaitRefusal(one, "or its identity was revoked");
            assertThat(one.events().texts(N2)).containsExactly("while pinned");
        }
    }

    @Test
    void revocationEndsLiveConnectionsBothWays() {
        // given node 2 linked with node 1 both ways
        Node two = cluster.start(N2);
        one.links().peers(Map.of(N2, two.address(), N3, three.address()));
        two.peer(N1, one.address());
        await().atMost(TIMEOUT)
                .until(() -> one.events().up.contains(N2) && two.events().up.contains(N1));

        // when
        cluster.pins.remove(N2);
        one.links().peers(Map.of(N2, two.address(), N3, three.address()));

        // then
        await().atMost(TIMEOUT)
                .until(() -> !one.events().down.isEmpty() && !two.events().down.isEmpty());
        assertThat(one.events().down.getFirst()).contains("its identity was revoked");
        assertThat(two.events().down.getFirst()).contains("n1 refused us: n2 is not a node");
        awaitRefusal(two, "refused us");
        one.events().down.clear();
    }

    @Test
    void helloWithAnotherNodeThanTheCertificateIsRefused() throws Exception {
        refusedAtHello(hello(N3, 1), "its hello names n3, its certificate n2");
    }

    @Test
    void helloOfAnotherClusterIsRefused() throws Exception {
        Hello valid = hello(N2, 1);
        Hello foreign =
                new Hello(
                        1,
                        1,
                        0,
                        new ClusterId(1, 1),
                        N2,
                        1,
                        valid.nonce(),
                        valid.build(),
                        0,
                        List.of(),
                        ClusterVersion.LATEST);
        refusedAtHello(foreign, "it belongs to cluster 00000000000000010000000000000001");
    }

    @Test
    void helloOfAnotherProtocolIsRefused() throws Exception {
        Hello later =
                new Hello(
                        2,
                        3,
                        0,
                        cluster.id,
                        N2,
                        1,
                        1,
                        "later",
                        0,
                        List.of(),
                        ClusterVersion.LATEST);
        refusedAtHello(later, "it supports protocol 2 to 3, this node 1 to 1");
    }

    /// Rule O3. The first releases announce no version.
    @Test
    void aReleaseBeforeTheOldestServedVersionIsRefusedWithTheRemedy() throws Exception {
        for (int version : List.of(0, ClusterVersion.V6)) {
            Hello old = new Hello(1, 1, 0, cluster.id, N2, 1, 1, "old", 0, List.of(), version);
            refusedAtHello(old, "Stop all nodes and start them with the new release");
        }
    }

    @Test
    void lowerBootEpochIsRefused() throws Exception {
        sendOnce(hello(N2, 5));
        refusedAtHello(hello(N2, 4), "n2 is at boot epoch 4 but was already seen at 5");
    }

    @Test
    void secondNodeAtTheSameBootEpochIsRefused() throws Exception {
        sendOnce(hello(N2, 5));
        Hello clone =
                new Hello(
                        1,
                        1,
                        0,
                        cluster.id,
                        N2,
                        5,
                        77,
                        "clone",
                        0,
                        List.of(),
                        ClusterVersion.LATEST);
        refusedAtHello(clone, "two processes run as n2 at boot epoch 5");
    }

    @Test
    void callerRefusesAServerWithAnotherNodeId() {
        // given
        cluster.identity(N2);
        Node four = cluster.start(new NodeId(4));

        // when node 3 has the address that node 4 knows for node 2
        four.peer(N2, three.address());

        // then
        awaitRefusal(four, "n3 answered where n2 should be");
        assertThat(four.events().refused.getFirst()).startsWith("n2 at ");
        assertThat(four.events().up).isEmpty();
    }

    @Test
    void callerRefusesAServerWithAnotherKeyThanPinned() {
        Node four = cluster.start(new NodeId(4));
        NodeIdentity stale = cluster.ca.newIdentity(N2, DAY);
        cluster.identity(N2);
        Node other = cluster.start(stale, 1, 0, options -> options);
        four.peer(N2, other.address());
        awaitRefusal(four, "n2 presented another key than the one pinned to it");
        assertThat(four.events().up).isEmpty();
    }

    @Test
    void refusedNodeReportsTheRefusal() {
        // given a node whose key is not the pinned one
        cluster.identity(N2);
        Node two = cluster.start(cluster.ca.newIdentity(N2, DAY), 1, 0, options -> options);

        // when
        two.peer(N1, one.address());

        // then both sides report the refusal, and the link is not established
        awaitRefusal(one, "n2 presented another key");
        awaitRefusal(two, "refused us in the TLS handshake");
        assertThat(two.events().up).isEmpty();
    }

    private void refusedInTls(@Nullable NodeIdentity identity, String cause) throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(identity))) {
            connectAndSend(caller, hello(N2, 1), "refused");
            awaitRefusal(one, cause);
            assertThat(caller.receivedBytes).hasValue(0);
        }
        assertThat(one.events().frames).doesNotContainKey(N2);
    }

    private void refusedAtHello(Hello hello, String cause) throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            connectAndSend(caller, hello, "refused");
            awaitRefusal(one, cause);
            await().atMost(TIMEOUT).until(() -> caller.closed != null);
            assertThat(caller.closed).startsWith("code 2").contains(cause);
            assertThat(caller.receivedBytes).hasValue(0);
        }
        assertThat(one.events().texts(N2)).doesNotContain("refused");
    }

    private void sendOnce(Hello hello) throws Exception {
        try (RawQuicClient caller = new RawQuicClient(RawQuicClient.tls(cluster.identity(N2)))) {
            connectAndSend(caller, hello, "once");
            await().atMost(TIMEOUT).until(() -> one.events().texts(N2).contains("once"));
        }
    }

    private void connectAndSend(RawQuicClient caller, Hello hello, String text) throws Exception {
        try {
            QuicChannel channel = caller.connect(one.address());
            caller.stream(channel, lane(0), hello.frame(), frames(text));
        } catch (ExecutionException e) {
            // refused in the handshake; the server reports the reason
            assertThat(e).hasCauseInstanceOf(Exception.class);
        }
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

    private static ByteBuffer lane(int lane) {
        return ByteBuffer.wrap(new byte[] {(byte) lane});
    }

    private static void awaitRefusal(Node node, String cause) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(node.events().refused)
                                .anySatisfy(line -> assertThat(line).contains(cause)));
    }
}

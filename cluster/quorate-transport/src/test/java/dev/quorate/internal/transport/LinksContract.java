package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests of the links between nodes, for QUIC and TCP, with sockets on loopback.
abstract class LinksContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final TestCluster cluster;

    LinksContract(TestCluster.Kind kind) {
        cluster = new TestCluster(kind);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void threeNodesExchangeFramesOnEveryLaneInOrder() {
        // given three nodes with each other's addresses
        List<Node> nodes = List.of(cluster.start(N1), cluster.start(N2), cluster.start(N3));
        cluster.introduce(nodes.toArray(new Node[0]));
        await().atMost(TIMEOUT)
                .untilAsserted(() -> nodes.forEach(n -> assertThat(n.events().up).hasSize(2)));

        // when each sends a hundred numbered frames on every lane to every other, three per buffer
        int rounds = 33;
        for (int round = 0; round < rounds; round++) {
            for (Node from : nodes) {
                for (Node to : nodes) {
                    for (int lane = 0; !from.equals(to) && lane < Links.LANES; lane++) {
                        String name = lane + ":" + round + ".";
                        ByteBuffer three = frames(name + 0, name + 1, name + 2);
                        assertThat(from.links().send(to.id(), lane, three)).isTrue();
                    }
                }
            }
        }

        // then all arrive, in order on each lane
        for (Node to : nodes) {
            for (Node from : nodes) {
                if (!from.equals(to)) {
                    await().atMost(TIMEOUT)
                            .until(
                                    () -> to.events().texts(from.id()).size(),
                                    size -> size == rounds * 3 * Links.LANES);
                    for (int lane = 0; lane < Links.LANES; lane++) {
                        String prefix = lane + ":";
                        List<String> expected = new ArrayList<>();
                        for (int i = 0; i < rounds * 3; i++) {
                            expected.add(prefix + i / 3 + "." + i % 3);
                        }
                        assertThat(to.events().texts(from.id()))
                                .filteredOn(text -> text.startsWith(prefix))
                                .isEqualTo(expected);
                    }
                }
            }
        }
    }

    @Test
    void unresolvableListenAddressIsReported() {
        InetSocketAddress unknown = InetSocketAddress.createUnresolved("node9.test", 7101);
        assertThatThrownBy(() ->
                        cluster.start(
                                N1,
                                1,
                                0,
                                options ->
                                        LinksOptions.of(
                                                options.cluster(),
                                                N1,
                                                1,
                                                "test",
                                                unknown,
                                                options.pins())))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessage(
                        "cannot listen on links address node9.test:7101: this machine cannot"
                                + " resolve node9.test");
    }

    @Test
    void largestFramesArriveWhole() {
        // given
        Node one = cluster.start(N1);
        Node two = linked(one, cluster.start(N2));
        byte[] large = new byte[Links.FRAME_BYTES_MAX];
        new Random(42).nextBytes(large);

        // when
        ByteBuffer direct = ByteBuffer.allocateDirect(large.length + 4);
        direct.put(frames(List.of(large))).flip();
        assertThat(one.links().send(N2, 1, frames(List.of(large)))).isTrue();
        assertThat(one.links().send(N2, 1, direct)).isTrue();
        assertThat(one.links().send(N2, 3, frames("small"))).isTrue();

        // then
        await().atMost(TIMEOUT)
                .failFast(() -> assertThat(one.events().down).isEmpty())
                .until(() -> two.events().frames.getOrDefault(N1, List.of()).size() == 3);
        assertThat(two.events().frames.get(N1))
                .filteredOn(frame -> frame.length() > 100)
                .hasSize(2)
                .allSatisfy(frame -> assertThat(frame.toByteArray()).isEqualTo(large));
    }

    @Test
    void removedNodeIsToldTheReasonWhenItConnects() {
        // given a node that was removed while it was not connected
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        cluster.pins.remove(N2);
        cluster.removed.put(N2, "it has left");

        // when
        two.peer(N1, one.address());

        // then it receives the reason and is not linked
        await().atMost(TIMEOUT).until(() -> !two.events().turnedAway.isEmpty());
        assertThat(two.events().turnedAway.getFirst())
                .isEqualTo("n1: n2 is not a node of this cluster any more: it has left");
        assertThat(two.events().up).isEmpty();
        assertThat(one.events().refused.getFirst())
                .contains("n2 is not a node of this cluster any");
    }

    @Test
    void connectedNodeIsToldTheReasonOfItsRemoval() {
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        cluster.introduce(one, two);
        await().atMost(TIMEOUT).until(() -> two.events().up.contains(N1));

        cluster.pins.remove(N2);
        cluster.removed.put(N2, "its key was revoked: stolen");
        one.links().peers(Map.of(N2, two.address()));

        await().atMost(TIMEOUT).until(() -> !two.events().turnedAway.isEmpty());
        assertThat(two.events().turnedAway.getFirst()).contains("its key was revoked: stolen");
    }

    @Test
    void unknownNodeIsLinkedOnceItsKeyIsKnown() {
        // given a new node whose key node 1 does not know yet
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        Bytes pin = Objects.requireNonNull(cluster.pins.remove(N2));
        two.peer(N1, one.address());
        await().atMost(TIMEOUT).until(() -> !two.events().refused.isEmpty());

        // when node 1 knows it
        cluster.pins.put(N2, pin);

        // then
        await().atMost(TIMEOUT).until(() -> two.events().up.contains(N1));
        assertThat(two.events().turnedAway).isEmpty();
    }

    @Test
    void linkIsReestablishedAfterThePeerRestarted() {
        // given a link
        Node one = cluster.start(N1);
        Node two = linked(one, cluster.start(N2));
        int port = two.address().getPort();

        // when the peer stops, and starts again at the same address with a new boot epoch
        two.close();
        await().atMost(TIMEOUT).until(() -> !one.events().down.isEmpty());
        assertThat(one.links().send(N2, 0, frames("lost"))).isFalse();
        Node again = cluster.start(N2, 2, port, options -> options);

        // then the link is re-established
        await().atMost(TIMEOUT).until(() -> one.events().up.size() == 2);
        assertThat(one.links().send(N2, 0, frames("hello again"))).isTrue();
        await().atMost(TIMEOUT).until(() -> again.events().texts(N1).contains("hello again"));
        assertThat(one.events().down)
                .containsExactly("n2: n2 closed the connection: this node is shutting down");
    }

    @Test
    void linkToASilentPeerIsClosedAfterTheIdleTimeout() {
        // given a link with short timeouts to a peer whose event loop is then blocked
        Node one =
                cluster.start(
                        N1,
                        1,
                        0,
                        options ->
                                options.withTimeouts(
                                        Duration.ofSeconds(5),
                                        Duration.ofMillis(700),
                                        Duration.ofMillis(100)));
        Node two = linked(one, cluster.start(N2));
        CountDownLatch release = block(two);

        // when
        assertThat(one.links().send(N2, 0, frames("block"))).isTrue();

        // then
        await().atMost(TIMEOUT).until(() -> !one.events().down.isEmpty());
        assertThat(one.events().down.getFirst())
                .matches("n2: no (packets from n2|keepalive was answered) for .*");
        release.countDown();
    }

    @Test
    void idleLinkIsKeptAliveBeyondItsIdleTimeout() {
        // given a link without frames
        Node one =
                cluster.start(
                        N1,
                        1,
                        0,
                        options ->
                                options.withTimeouts(
                                        Duration.ofSeconds(5),
                                        Duration.ofMillis(1500),
                                        Duration.ofMillis(100)));
        Node two = linked(one, cluster.start(N2));

        // when three times its idle timeout passes
        await().pollDelay(Duration.ofMillis(4500)).atMost(TIMEOUT).until(() -> true);

        // then it is the same link, and the listener received no keepalive
        assertThat(one.events().down).isEmpty();
        assertThat(one.events().up).containsExactly(N2);
        assertThat(two.events().texts(N1)).isEmpty();
    }

    @Test
    void linkFollowsThePeerToAnotherAddress() {
        // given
        Node one = cluster.start(N1);
        Node two = linked(one, cluster.start(N2));

        // when the peer moves to another port
        two.close();
        Node moved = cluster.start(N2, 2, 0, options -> options);
        assertThat(moved.address()).isNotEqualTo(two.address());
        one.peer(N2, moved.address());

        // then
        await().atMost(TIMEOUT).until(() -> one.events().up.size() == 2);
        assertThat(one.links().send(N2, 0, frames("found you"))).isTrue();
        await().atMost(TIMEOUT).until(() -> moved.events().texts(N1).contains("found you"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
    void peerIsReachedWhereItConnectsFromWhileItsKnownAddressIsSilent() throws IOException {
        // given a peer, and the same port of another host that never answers
        Node two = cluster.start(N2);
        InetSocketAddress silent =
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.9"), two.address().getPort());
        Duration wait = Duration.ofMinutes(5);
        Node one =
                cluster.start(
                        N1,
                        1,
                        0,
                        options -> options.withTimeouts(wait, wait, Duration.ofSeconds(1)));
        try (DatagramSocket _ = new DatagramSocket(silent);
                ServerSocket _ = new ServerSocket(silent.getPort(), 8, silent.getAddress())) {
            one.peer(N2, silent);
            await().atMost(TIMEOUT).until(() -> one.links().stats().getFirst().dials() == 1);

            // when the peer connects
            two.peer(N1, one.address());

            // then
            await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
            assertThat(one.links().send(N2, 0, frames("there you are"))).isTrue();
            await().atMost(TIMEOUT).until(() -> two.events().texts(N1).contains("there you are"));
        }
    }

    @Test
    void hostNameIsResolvedWhenConnecting() {
        // given
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);

        // when
        int port = two.address().getPort();
        one.peer(N2, InetSocketAddress.createUnresolved("127.0.0.1", port));

        // then
        await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
    }

    @Test
    void revocationEndsLiveConnectionsBothWays() {
        // given links both ways
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        cluster.introduce(one, two);
        await().atMost(TIMEOUT)
                .until(() -> !one.events().up.isEmpty() && !two.events().up.isEmpty());

        // when the pin of one is removed on the other node only
        cluster.pins.remove(N2);
        one.peer(N2, two.address());

        // then both directions are closed, and stay closed
        await().atMost(TIMEOUT)
                .until(() -> !one.events().down.isEmpty() && !two.events().down.isEmpty());
        assertThat(one.links().send(N2, 0, frames("no"))).isFalse();
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(one.events().refused)
                                .anySatisfy(line ->
                                        assertThat(line).contains("its identity was revoked")));
        assertThat(one.events().texts(N2)).isEmpty();
        assertThat(one.events().up).hasSize(1);
        assertThat(two.events().up).hasSize(1);
    }

    @Test
    void linkIsClosedWhenThePeerIsRemovedFromTheList() {
        // given links both ways
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        cluster.introduce(one, two);
        await().atMost(TIMEOUT)
                .until(() -> !one.events().up.isEmpty() && !two.events().up.isEmpty());

        // when
        one.links().peers(Map.of());

        // then both directions are closed
        await().atMost(TIMEOUT)
                .until(() -> !one.events().down.isEmpty() && !two.events().down.isEmpty());
        assertThat(one.events().down).containsExactly("n2: n2 is not a peer of this node");
        assertThat(one.links().send(N2, 0, frames("no"))).isFalse();
    }

    @Test
    void sendIsRefusedWhenTheQueueToABlockedPeerIsFull() {
        // given a peer whose event loop is blocked, and a third node
        int bound = 6 << 20;
        Node one = cluster.start(N1, 1, 0, options -> options.withQueueBytesMax(bound));
        Node three = linked(one, cluster.start(N3));
        Node two = cluster.start(N2);
        one.links().peers(Map.of(N2, two.address(), N3, three.address()));
        await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
        CountDownLatch release = block(two);
        assertThat(one.links().send(N2, 0, frames("block"))).isTrue();

        // when more frames are sent
        byte[] chunk = new byte[64 << 10];
        long accepted = 0;
        while (one.links().send(N2, 2, frames(List.of(chunk))) && accepted < 4L * bound) {
            accepted += chunk.length;
        }

        // then they are refused near the limit; QUIC has some more data in flight
        assertThat(accepted).isLessThan(4L * bound);
        // and the other link is not affected
        assertThat(one.links().send(N3, 2, frames("unaffected"))).isTrue();
        await().atMost(TIMEOUT).until(() -> three.events().texts(N1).contains("unaffected"));
        release.countDown();
        await().atMost(TIMEOUT).until(() -> one.links().send(N2, 2, frames("again")));
    }

    @Test
    void incompleteFramesAndUnknownLanesAreRejected() {
        Node one = cluster.start(N1);
        ByteBuffer cut = frames("abc").limit(5);
        assertThatThrownBy(() -> one.links().send(N2, 0, cut))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> one.links().send(N2, 0, ByteBuffer.allocate(4)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> one.links().send(N2, 4, frames("x"))).hasMessage("unknown lane 4");
    }

    @Test
    void sendToAnUnknownPeerIsRefused() {
        Node one = cluster.start(N1);
        assertThat(one.links().send(N2, 0, frames("x"))).isFalse();
    }

    @Test
    void addressInUseIsReported() {
        Node one = cluster.start(N1);
        int port = one.address().getPort();
        assertThatThrownBy(() -> cluster.start(N2, 1, port, options -> options))
                .hasMessageContaining("127.0.0.1:" + port)
                .hasMessageContaining("cannot listen on");
    }

    private Node linked(Node from, Node to) {
        from.peer(to.id(), to.address());
        await().atMost(TIMEOUT).until(() -> from.events().up.contains(to.id()));
        return to;
    }

    /// Blocks a node's event loop at the next frame, until the latch is counted down.
    private static CountDownLatch block(Node node) {
        CountDownLatch release = new CountDownLatch(1);
        node.events().onFrame =
                frame -> {
                    try {
                        return release.await(60, TimeUnit.SECONDS);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                        return false;
                    }
                };
        return release;
    }
}

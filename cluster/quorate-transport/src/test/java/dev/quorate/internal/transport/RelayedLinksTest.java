package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.N3;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes on loopback, of which n1 and n2 have no working link.
class RelayedLinksTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private TestCluster cluster = new TestCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static LinkStats link(Node from, NodeId to) {
        return from.links().stats().stream()
                .filter(one -> one.peer().equals(to))
                .findFirst()
                .orElseThrow();
    }

    private static RelayStats relay(Node from, NodeId to) {
        return from.links().relays().stream()
                .filter(one -> one.peer().equals(to))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitRelay(Node from, NodeId to) {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> relay(from, to).detour() != null);
    }

    /// The address given for the other one is the relay's, which has another key.
    private static void separate(Node one, Node two, Node relay) {
        InetSocketAddress wrong = relay.address();
        one.links().peers(Map.of(N2, wrong, N3, relay.address()));
        two.links().peers(Map.of(N1, wrong, N3, relay.address()));
        relay.links().peers(Map.of(N1, one.address(), N2, two.address()));
    }

    private List<Node> startSeparated() {
        List<Node> nodes = List.of(cluster.start(N1), cluster.start(N2), cluster.start(N3));
        separate(nodes.get(0), nodes.get(1), nodes.get(2));
        awaitRelay(nodes.get(0), N2);
        awaitRelay(nodes.get(1), N1);
        return nodes;
    }

    @Test
    void framesOfAnySizePassARelayInTheOrderOfTheirLane() {
        exchangeThroughRelay();
    }

    private void exchangeThroughRelay() {
        List<Node> nodes = startSeparated();
        Node one = nodes.get(0);
        Node two = nodes.get(1);
        byte[] largest = new byte[Links.FRAME_BYTES_MAX];
        Arrays.fill(largest, (byte) 'x');
        List<String> texts = IntStream.range(0, 500).mapToObj(i -> "frame " + i).toList();

        assertThat(two.links().send(N1, 2, frames(List.of(largest)))).isTrue();
        assertThat(one.links().send(N2, 1, frames(texts.toArray(String[]::new)))).isTrue();

        await().atMost(TIMEOUT).until(() -> two.events().texts(N1).size() == texts.size());
        await().atMost(TIMEOUT)
                .until(() -> !one.events().frames.getOrDefault(N2, List.of()).isEmpty());
        assertThat(two.events().texts(N1)).isEqualTo(texts);
        assertThat(List.of(Bytes.wrap(largest)).equals(one.events().frames.get(N2))).isTrue();
        assertThat(nodes.get(2).events().frames).isEmpty();
        assertThat(one.links().isLinked(N2)).isTrue();
        assertThat(link(one, N2).up()).isTrue();
        assertThat(Objects.requireNonNull(relay(one, N2).detour()).relay()).isEqualTo(N3);
        assertThat(relay(one, N2).framesRelayed()).isEqualTo(texts.size());
        assertThat(relay(nodes.get(2), N2).framesForwarded()).isEqualTo(texts.size());
    }

    @Test
    @Tag("full")
    void framesPassARelayOverTcp() {
        cluster = new TestCluster(TestCluster.Kind.TCP);
        exchangeThroughRelay();
    }

    @Test
    @Tag("full")
    void aSilentLinkIsReplacedByARelayUntilItWorksAgain() throws IOException {
        Node one = cluster.start(N1);
        Node two = cluster.start(N2);
        Node three = cluster.start(N3);
        try (UdpRelay path = new UdpRelay(two.address(), UdpRelay.Conditions.PERFECT, 1)) {
            Map<NodeId, InetSocketAddress> all =
                    Map.of(N1, one.address(), N2, two.address(), N3, three.address());
            two.links().peers(all);
            three.links().peers(all);
            one.links().peers(Map.of(N2, path.address(), N3, three.address()));
            await().atMost(TIMEOUT)
                    .until(() ->
                            one.events().up.contains(N2)
                                    && two.events().up.contains(N1)
                                    && relay(one, N2).detour() == null);

            path.isCut = true;

            awaitRelay(one, N2);
            assertThat(one.links().send(N2, 0, frames("relayed"))).isTrue();
            await().atMost(TIMEOUT).until(() -> two.events().texts(N1).contains("relayed"));
            // n2's own link works, but replies to it may be lost
            await().atMost(TIMEOUT)
                    .until(() ->
                            two.events()
                                    .down
                                    .contains("n1: it has lost frames on its route to this node"));

            path.isCut = false;

            await().atMost(TIMEOUT).until(() -> relay(one, N2).detour() == null);
            three.close();
            assertThat(one.links().send(N2, 0, frames("direct"))).isTrue();
            await().atMost(TIMEOUT).until(() -> two.events().texts(N1).contains("direct"));
        }
    }

    @Test
    @Tag("full")
    void aRolledBackNodeIsRefusedAlthoughItsRelayAcceptsIt() {
        Node one = cluster.start(N1);
        Node newer = cluster.start(N2, 5, 0, options -> options);
        cluster.introduce(one, newer);
        await().atMost(TIMEOUT).until(() -> one.events().up.contains(N2));
        newer.close();
        Node older = cluster.start(N2, 4, 0, options -> options);

        separate(one, older, cluster.start(N3));

        await().atMost(TIMEOUT)
                .until(() ->
                        one.events().refused.stream()
                                .anyMatch(line -> line.contains("rolled back")));
        assertThat(relay(one, N2).detour()).isNull();
    }

    @Test
    @Tag("full")
    void aRevokedNodeLosesItsRouteAlthoughItsRelayStillHasALink() {
        List<Node> nodes = startSeparated();

        // open links are checked only when their node sets its peers
        cluster.pins.remove(N2);
        assertThat(nodes.get(1).links().send(N1, 0, frames("late"))).isTrue();

        await().atMost(TIMEOUT).until(() -> !link(nodes.get(0), N2).up());
        assertThat(nodes.get(0).events().frames).isEmpty();
    }
}

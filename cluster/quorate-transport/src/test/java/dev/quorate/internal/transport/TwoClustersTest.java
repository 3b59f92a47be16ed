package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.N1;
import static dev.quorate.internal.transport.TestCluster.N2;
import static dev.quorate.internal.transport.TestCluster.frames;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.transport.TestCluster.Node;
import dev.quorate.types.ClusterId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Two clusters whose nodes have addresses of the other cluster in their lists of peers.
class TwoClustersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource(TestCluster.Kind.class)
    void nodesOfDifferentClustersAreNotLinked(TestCluster.Kind kind) {
        try (TestCluster ours = new TestCluster(kind);
                TestCluster theirs = new TestCluster(kind, new ClusterId(7, 7))) {
            // given nodes 1 and 2 of both clusters, each with the other cluster's addresses
            Node ourOne = ours.start(N1);
            Node ourTwo = ours.start(N2);
            Node theirOne = theirs.start(N1);
            Node theirTwo = theirs.start(N2);
            List<Node> all = List.of(ourOne, ourTwo, theirOne, theirTwo);
            ourOne.peer(N2, theirTwo.address());
            ourTwo.peer(N1, theirOne.address());
            theirOne.peer(N2, ourTwo.address());
            theirTwo.peer(N1, ourOne.address());

            // then every node refuses connections, and no link is established
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(all)
                                    .allSatisfy(node ->
                                            assertThat(node.events().refused).isNotEmpty()));
            for (Node node : all) {
                assertThat(node.events().up).isEmpty();
                assertThat(node.links().send(node.id().equals(N1) ? N2 : N1, 0, frames("lost")))
                        .isFalse();
            }

            // and with the right addresses, the nodes of each cluster are linked
            ourOne.peer(N2, ourTwo.address());
            ourTwo.peer(N1, ourOne.address());
            theirOne.peer(N2, theirTwo.address());
            theirTwo.peer(N1, theirOne.address());
            await().atMost(TIMEOUT)
                    .until(() -> all.stream().noneMatch(node -> node.events().up.isEmpty()));
            assertThat(ourOne.links().send(N2, 0, frames("ours"))).isTrue();
            assertThat(theirOne.links().send(N2, 0, frames("theirs"))).isTrue();
            await().atMost(TIMEOUT)
                    .until(() ->
                            !ourTwo.events().texts(N1).isEmpty()
                                    && !theirTwo.events().texts(N1).isEmpty());
            assertThat(ourTwo.events().texts(N1)).containsExactly("ours");
            assertThat(theirTwo.events().texts(N1)).containsExactly("theirs");
        }
    }
}

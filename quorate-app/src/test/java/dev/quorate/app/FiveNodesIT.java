package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// Five node processes detect the end of one of them, and its restart.
@Tag("full")
class FiveNodesIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @TempDir private Path directory;

    @Test
    void killedNodeIsDetectedAndAliveAgainAfterARestart() throws Exception {
        try (DevProcess dev =
                        Clusters.start(
                                directory, "--nodes", "5", "--groups", "6", "--engine", "memory");
                RedisClusterClient jedis = Clusters.jedis(dev.ready())) {
            List<ReadyFile.Node> nodes = dev.ready().nodes();
            assertThat(nodes).hasSize(5);
            ReadyFile.Node killed = nodes.getLast();
            List<ReadyFile.Node> others = nodes.subList(0, 4);
            for (ReadyFile.Node node : nodes) {
                for (long other = 1; other <= 5; other++) {
                    awaitReach(node, other, "alive");
                }
            }
            jedis.set("before", "1");

            long killedNanos = System.nanoTime();
            Clusters.kill(killed.pid());
            for (ReadyFile.Node node : others) {
                awaitReach(node, killed.id(), "dead");
            }
            System.err.println(
                    "FiveNodesIT: all nodes detected the end after "
                            + (System.nanoTime() - killedNanos) / 1_000_000
                            + " ms");
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> "OK".equals(jedis.set("meanwhile", "2")));

            Clusters.restart(killed);
            Clusters.awaitReady(killed);
            for (ReadyFile.Node node : others) {
                awaitReach(node, killed.id(), "alive");
            }
            assertThat(jedis.get("before")).isEqualTo("1");
            assertThat(jedis.get("meanwhile")).isEqualTo("2");
        }
    }

    @Test
    void theReplicasOfANodeThatIsKilledForEverAreReplacedAfterTheConfiguredTime() throws Exception {
        Map<String, String> settings =
                Map.of("engine.kind", "memory", "placement.replace-after", "20s");
        try (Fleet fleet = new Fleet(directory, 5, 3, 6, settings)) {
            fleet.startAll();
            try (RedisClusterClient jedis = Clusters.jedis(fleet.ready());
                    Load load = new Load(jedis, "replaced:", 4)) {
                load.awaitMore(50);
                assertThat(fleet.report(5).groups())
                        .as("groups of data on node 5")
                        .anyMatch(group -> group.id() > 0 && !group.voters().isEmpty());

                long killedNanos = System.nanoTime();
                fleet.kill(5);
                await("every group has three replicas on the other nodes")
                        .atMost(TIMEOUT)
                        .ignoreExceptions()
                        .until(() -> complete(fleet).size() == 6);

                System.err.println(
                        "FiveNodesIT: all replicas were replaced %d s after the end of a node; %s"
                                .formatted(
                                        (System.nanoTime() - killedNanos) / 1_000_000_000,
                                        load.describe()));
                load.awaitMore(50);
                load.assertNothingIsLost();
            }
        }
    }

    /// Groups of data with three voters on the first four nodes.
    private static Set<Long> complete(Fleet fleet) throws IOException {
        Set<Long> complete = new TreeSet<>();
        // only the nodes of a group report its voters
        for (int node = 1; node <= 4; node++) {
            for (NodeReport.Group group : fleet.report(node).groups()) {
                if (group.id() > 0 && group.voters().size() == 3 && !group.voters().contains(5L)) {
                    complete.add(group.id());
                }
            }
        }
        return complete;
    }

    private static void awaitReach(ReadyFile.Node seenBy, long id, String reach) {
        await("node " + seenBy.id() + " reports that node " + id + " is " + reach)
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() ->
                        Clusters.report(seenBy).nodes().stream()
                                .filter(node -> node.id() == id)
                                .map(NodeReport.Node::reach)
                                .anyMatch(reach::equals));
    }
}

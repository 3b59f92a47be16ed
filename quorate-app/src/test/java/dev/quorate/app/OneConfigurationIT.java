package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// Processes with empty directories, whose environments differ only in their ports.
@Tag("full")
class OneConfigurationIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int NODES = 5;
    private static final int KEYS = 50;

    @TempDir private Path directory;
    private final List<String> names = new ArrayList<>();
    private final List<ReadyFile.Node> nodes = new ArrayList<>();
    private final Map<Integer, NodeProcess> running = new TreeMap<>();

    @AfterEach
    void killAll() {
        List.copyOf(running.keySet()).forEach(this::kill);
    }

    @Test
    void fiveProcessesFormOneClusterAndAWipedOneBecomesWhole() throws IOException {
        FreePorts ports = new FreePorts(new Random());
        for (int i = 0; i <= NODES; i++) {
            names.add("127.0.0.1:" + ports.any());
            String redis = "127.0.0.1:" + ports.any();
            String admin = "http://127.0.0.1:" + ports.any();
            nodes.add(new ReadyFile.Node(i, 0, redis, "", admin, home(i).toString()));
        }
        Path secret = newSecret("secret");
        List<Integer> order = new ArrayList<>(List.of(0, 1, 2, 3, 4));
        Collections.shuffle(order, new Random(Long.getLong("test.seed", 1)));

        startInOrder(order, secret);
        await("one cluster after the order " + order)
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(this::isWhole);
        String cluster = report(0).clusterId();
        try (RedisClusterClient redis = jedis()) {
            for (int key = 0; key < KEYS; key++) {
                redis.set("key" + key, "value" + key);
            }
        }

        // the first founder is the only one that could found a second cluster
        kill(0);
        Files.move(home(0), directory.resolve("lost"));
        launch(0, secret);
        eventually(this::isWhole);

        assertThat(report(0).clusterId()).isEqualTo(cluster);
        assertThat(report(0).nodeId()).isEqualTo(NODES + 1);
        try (RedisClusterClient redis = jedis()) {
            for (int key = 0; key < KEYS; key++) {
                assertThat(redis.get("key" + key)).isEqualTo("value" + key);
            }
        }

        NodeProcess stranger = launch(NODES, newSecret("other"));
        assertThat(stranger.endsWithin(LIMIT)).isTrue();
        assertThat(stranger.lastOutput()).contains("wrong secret", "cluster.secret-file");
    }

    /// Starts all nodes; the first one alone, until its probe names a missing founder.
    private void startInOrder(List<Integer> order, Path secret) throws IOException {
        int first = order.getFirst();
        launch(first, secret);
        String missing = names.get(first == 0 ? 1 : 0) + " (Connection refused";
        eventually(() -> probe(first, "ready").contains(missing));
        assertThat(probe(first, "ready")).startsWith("HTTP/1.1 503");
        assertThat(probe(first, "live")).startsWith("HTTP/1.1 200");
        eventually(() -> Files.readString(home(first).resolve("node.log")).contains(missing));
        for (int next : order.subList(1, NODES)) {
            launch(next, secret);
        }
    }

    /// Whether all nodes are ready in a cluster of five, and all vote in group 0.
    private boolean isWhole() throws IOException {
        for (int i = 0; i < NODES; i++) {
            NodeReport report = report(i);
            if (!probe(i, "ready").startsWith("HTTP/1.1 200")
                    || !report.clusterId().equals(report(0).clusterId())
                    || report.nodes().size() != NODES
                    || report.groups().getFirst().voters().size() != NODES) {
                return false;
            }
        }
        return true;
    }

    private NodeProcess launch(int i, Path secret) throws IOException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "env",
                                "QUORATE_CLUSTER_NAME=orders",
                                "QUORATE_CLUSTER_SECRET_FILE=" + secret,
                                "QUORATE_CLUSTER_FOUNDERS=" + String.join(",", names.subList(0, 3)),
                                "QUORATE_CLUSTER_GROUPS=4",
                                "QUORATE_CLUSTER_REPLACE_AFTER=3s",
                                "QUORATE_JOURNAL_SEGMENT=8MiB",
                                "QUORATE_LINKS_LISTEN=" + names.get(i),
                                "QUORATE_REDIS_LISTEN=" + nodes.get(i).redis(),
                                "QUORATE_ADMIN_LISTEN=127.0.0.1:" + adminPort(i)));
        command.addAll(JavaCommand.of("start", "--quiet", "--dir", home(i).toString()));
        NodeProcess process = NodeProcess.start(Files.createDirectory(home(i)), command);
        running.put(i, process);
        return process;
    }

    private void kill(int i) {
        running.remove(i).current().ifPresent(process -> Clusters.kill(process.pid()));
    }

    private Path newSecret(String name) {
        Path file = directory.resolve(name);
        assertThat(Main.commandLine("secret").execute("secret", file.toString())).isZero();
        return file;
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptions()
                .until(condition);
    }

    private RedisClusterClient jedis() {
        return Clusters.jedis(new ReadyFile("", "", nodes.subList(0, NODES)));
    }

    private NodeReport report(int i) throws IOException {
        return Clusters.report(nodes.get(i));
    }

    private String probe(int i, String kind) throws IOException {
        return ContainerFilesTest.probe(adminPort(i), "GET /health/" + kind);
    }

    private int adminPort(int i) {
        return URI.create(nodes.get(i).admin()).getPort();
    }

    private Path home(int i) {
        return directory.resolve("n" + i);
    }
}

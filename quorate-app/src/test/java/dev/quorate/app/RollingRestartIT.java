package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.PidFile;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// Restarts every node of a cluster in turn while clients write, and then again with other
/// addresses. Every request must succeed at the second attempt.
///
/// The election timeout is long, so that a busy machine causes no elections.
@Tag("full")
class RollingRestartIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final Pattern PORT = Pattern.compile("(listen = \"127\\.0\\.0\\.1:)\\d+");
    private static final Pattern PEERS_PORT =
            Pattern.compile("(\\[links\\]\\s+listen = \"127\\.0\\.0\\.1:)\\d+");
    private static final Pattern LINKS =
            Pattern.compile("\\[links\\]\\s+listen = \"(127\\.0\\.0\\.1:\\d+)\"");

    @TempDir private Path directory;

    @Test
    void noRequestFailsTwiceDuringRestartsAndChangesOfAddresses() throws Exception {
        try (DevProcess dev =
                        Clusters.start(
                                directory,
                                "--groups",
                                "8",
                                "--engine",
                                "memory",
                                "--set",
                                "raft.election-timeout=8s",
                                "--set",
                                "limits.leader-wait=15s",
                                "--set",
                                "limits.drain=30s");
                RedisClusterClient jedis = Clusters.jedis(dev.ready());
                Load load = new Load(jedis, "rolling:", 4)) {
            List<ReadyFile.Node> nodes = dev.ready().nodes();
            load.awaitMore(50);
            for (ReadyFile.Node node : nodes) {
                stop(Path.of(node.dir()));
                Clusters.restart(node);
                Clusters.awaitReady(node);
                load.awaitMore(50);
                print("node " + node.id() + " was restarted; " + load.describe());
            }
            assertThat(load.failed()).isEmpty();

            for (ReadyFile.Node node : nodes) {
                move(nodes, node);
                load.awaitMore(50);
                print("after the move " + load.describe());
            }
            assertThat(load.failed()).isEmpty();
            load.assertNothingIsLost();
            print(load.describe());
        }
    }

    /// Restarts a node with another address for its peers, and the last node also with another one
    /// for clients. The configuration of the other nodes is not changed.
    private static void move(List<ReadyFile.Node> nodes, ReadyFile.Node node) throws Exception {
        Path home = Path.of(node.dir());
        stop(home);
        FreePorts ports = new FreePorts(new Random());
        Pattern moved = node.equals(nodes.getLast()) ? PORT : PEERS_PORT;
        Path settings = home.resolve("quorate.toml");
        Files.writeString(
                settings,
                moved.matcher(Files.readString(settings))
                        .replaceAll(found -> found.group(1) + ports.any()));
        NodeProcess process = NodeProcess.start(home);
        try {
            String links = linksOf(settings);
            for (ReadyFile.Node other : nodes) {
                if (!other.equals(node)) {
                    await("node " + other.id() + " has found the node at its new address")
                            .atMost(TIMEOUT)
                            .ignoreExceptions()
                            .until(() -> sees(other, node.id(), links));
                    Clusters.awaitReady(other);
                }
            }
            print("node " + node.id() + " was found at its new address " + links);
        } catch (RuntimeException | Error e) {
            print(process.lastOutput());
            throw e;
        }
    }

    private static boolean sees(ReadyFile.Node seenBy, long id, String links) throws IOException {
        return Clusters.report(seenBy).nodes().stream()
                .anyMatch(node ->
                        node.id() == id
                                && node.links().equals(links)
                                && node.linkUp()
                                && "alive".equals(node.reach()));
    }

    /// Stops a node with SIGTERM.
    private static void stop(Path home) throws Exception {
        ProcessHandle process = PidFile.process(home).orElseThrow();
        process.destroy();
        process.onExit().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static String linksOf(Path settings) throws IOException {
        Matcher links = LINKS.matcher(Files.readString(settings));
        assertThat(links.find()).isTrue();
        return links.group(1);
    }

    private static void print(String line) {
        System.err.println("RollingRestartIT: " + line);
    }
}

package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The examples for containers, as far as they can be run without Docker and Kubernetes.
class ContainerFilesTest {
    private static final Path DEPLOY = Path.of("..", "deploy");

    @TempDir private Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("full")
    void podStartsEmptyAndAfterTheKubeletHasChangedModes() throws Exception {
        FreePorts ports = new FreePorts(new Random());
        String links = "127.0.0.1:" + ports.any();
        int admin = ports.any();
        String init =
                Files.readString(DEPLOY.resolve("kubernetes.yaml"))
                        .replaceFirst("(?s).*? - \\|\n(.*?)\n *volumeMounts:.*", "$1")
                        .replace("/var/lib/quorate", directory + "/volume");
        assertThat(bash("mkdir volume\n" + init)).isZero();
        ClusterSecret.generate(directory.resolve("secret"));
        Path node = Files.createDirectory(directory.resolve("volume/node"));
        Files.write(
                node.resolve(QuorateConfig.FILE),
                List.of(
                        "cluster = {name = 'pod', secret-file = '../../secret', founders = '"
                                + links
                                + "', groups = 1}",
                        "links.listen = '" + links + "'",
                        "admin.listen = '127.0.0.1:" + admin + "'",
                        "engine.kind = 'memory'",
                        "journal.segment = '8MiB'"));
        WaitingNode.awaitCluster(node);
        // the secret is deleted, and the volume is mounted again with fsGroup
        assertThat(bash("rm secret; chmod -R g+rwX volume\n" + init)).isZero();

        try (RunningNode _ = RunningNode.start(directory.resolve("volume/node"))) {
            for (String path : List.of("/health", "/health/ready", "/health/live")) {
                await().atMost(Clusters.READY)
                        .untilAsserted(() ->
                                assertThat(probe(admin, "GET " + path))
                                        .startsWith("HTTP/1.1 200")
                                        .endsWith("}"));
                assertThat(probe(admin, "HEAD " + path))
                        .startsWith("HTTP/1.1 200")
                        .endsWith("\r\n\r\n");
            }
        }
    }

    @Test
    void eachReplicaOfTheExamplesIsAFounder() throws IOException {
        assertReplicasAreFounders(
                "compose.yaml", "(QUORATE_\\w+): (\\S+)", List.of("n1", "n2", "n3"));
        assertReplicasAreFounders(
                "kubernetes.yaml",
                "name: (QUORATE_\\w+), value: \"(.*)\"",
                List.of("quorate-0", "quorate-1", "quorate-2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"startupProbe", "livenessProbe"})
    void aFailedProbeDoesNotWaitForTheGracePeriodOfThePod(String probe) throws IOException {
        Matcher own =
                Pattern.compile(
                                probe
                                        + ":(?:\n {12}.*)*\n {12}terminationGracePeriodSeconds:"
                                        + " (\\d+)")
                        .matcher(Files.readString(DEPLOY.resolve("kubernetes.yaml")));

        assertThat(own.find()).isTrue();
        assertThat(Integer.parseInt(own.group(1))).isLessThanOrEqualTo(120);
    }

    private void assertReplicasAreFounders(String file, String variable, List<String> hosts)
            throws IOException {
        for (String host : hosts) {
            Map<String, String> environment = new HashMap<>(Map.of("HOSTNAME", host));
            Pattern.compile(variable)
                    .matcher(Files.readString(DEPLOY.resolve(file)).replace("$(POD)", host))
                    .results()
                    .forEach(found -> environment.put(found.group(1), found.group(2)));
            QuorateConfig config = QuorateConfig.load(directory, environment, Map.of());
            assertThat(config.text(SettingKey.REDIS_PASSWORD_FILE)).startsWith("/run/secrets/");
            assertThat(config.formation().founders())
                    .hasSameSizeAs(hosts)
                    .element(hosts.indexOf(host))
                    .isEqualTo(config.links().announced());
        }
    }

    static String probe(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String head = request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(head.getBytes(UTF_8));
            socket.shutdownOutput(); // the server closes the connection only then
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void imageIsMadeFromTheArchiveOfThisVersion() throws Exception {
        String version =
                Files.readString(Path.of("pom.xml")).replaceFirst("(?s).*?<version>(.*?)<.*", "$1");

        assertThat(DEPLOY.resolve("Dockerfile"))
                .content(UTF_8)
                .contains("ARG VERSION=" + version + "\n");
    }

    private int bash(String script) throws Exception {
        return new ProcessBuilder("bash", "-ceu", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start()
                .waitFor();
    }
}

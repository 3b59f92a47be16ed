package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.node.Founders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The examples for containers, as far as they can be run without Docker and Kubernetes.
class ContainerFilesTest {
    private static final Path DEPLOY = Path.of("..", "deploy");

    @TempDir private Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("full")
    void podStartsAfterAnInterruptedUnpackingAndAfterTheKubeletHasChangedModes() throws Exception {
        Path founder = directory.resolve("founder");
        Map<String, String> settings = Map.of("engine.kind", "memory", "journal.segment", "8MiB");
        FreePorts ports = new FreePorts(new Random());
        String links = "127.0.0.1:" + ports.any();
        int admin = ports.any();
        Founders.prepare(
                new Founders.Plan(
                        List.of(
                                new Founders.Founder(
                                        founder, links, "", "127.0.0.1:" + admin, settings)),
                        1,
                        1,
                        directory.resolve("ca")));
        String init =
                Files.readString(DEPLOY.resolve("kubernetes.yaml"))
                        .replaceFirst("(?s).*? - \\|\n(.*?)\n *volumeMounts:.*", "$1")
                        .replace("/var/lib/quorate", directory + "/volume")
                        .replace("/founders/$HOSTNAME", directory + "/secret");
        assertThat(
                        bash(
                                "mkdir volume; tar -czf whole -C founder .; head -c -200 whole >"
                                        + " secret.tar.gz"))
                .isZero();

        assertThat(bash(init)).isNotZero();
        assertThat(directory.resolve("volume/node")).doesNotExist();
        assertThat(bash("mv whole secret.tar.gz\n" + init)).isZero();
        // the secret is deleted, and the volume is mounted again with fsGroup
        assertThat(bash("rm secret.tar.gz; chmod -R g+rwX volume\n" + init)).isZero();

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

    private static String probe(int port, String request) throws IOException {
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

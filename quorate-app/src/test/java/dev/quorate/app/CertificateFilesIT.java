package dev.quorate.app;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.node.Founders;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator replaces the certificates for clients while their node runs.
@Tag("full")
class CertificateFilesIT {
    @TempDir Path directory;

    @Test
    void healthWorksThroughoutAndNamesFilesThatWouldPreventARestart() throws IOException {
        Path home = prepareNode();
        ClusterCa authority = ClusterCa.create(new ClusterId(1, 2));
        for (String name : List.of("old", "new")) {
            authority
                    .newIdentity(new NodeId(1), ClusterCa.LEAF_VALIDITY)
                    .save(directory.resolve(name));
        }
        install("old", "node.pem", home);
        install("old", "node.key", home);
        NodeProcess node = NodeProcess.start(home);
        try {
            await().atMost(Clusters.READY)
                    .untilAsserted(() -> assertThat(health(home)).startsWith("0"));

            install("new", "node.pem", home);
            await().atMost(Clusters.READY)
                    .untilAsserted(() ->
                            assertThat(health(home))
                                    .contains(
                                            "TLS files for Redis clients",
                                            "TLS files for administrators",
                                            "another key"));

            install("new", "node.key", home);
            await().atMost(Clusters.READY)
                    .untilAsserted(() ->
                            assertThat(health(home)).startsWith("0").doesNotContain("TLS files"));
        } finally {
            node.current().ifPresent(process -> NodeProcess.stop(process, Clusters.READY));
        }
    }

    private Path prepareNode() throws IOException {
        FreePorts ports = new FreePorts(new Random());
        Path home = directory.resolve("node-1");
        Map<String, String> settings =
                Map.of(
                        "engine.kind", "memory",
                        "redis.tls-cert", "node.pem",
                        "redis.tls-key", "node.key",
                        "admin.tls", "127.0.0.1:" + ports.any(),
                        "admin.certificate", "node.pem",
                        "admin.key", "node.key");
        Founders.Founder founder =
                new Founders.Founder(
                        home, "127.0.0.1:" + ports.any(), "127.0.0.1:" + ports.any(), "", settings);
        Founders.prepare(new Founders.Plan(List.of(founder), 1, 1, directory.resolve("ca")));
        return home;
    }

    private void install(String identity, String file, Path home) throws IOException {
        Files.copy(directory.resolve(identity, "tls", file), home.resolve(file), REPLACE_EXISTING);
    }

    /// The exit code, followed by the output.
    private static String health(Path home) {
        StringWriter text = new StringWriter();
        int code =
                Main.commandLine("health")
                        .setOut(new PrintWriter(text, true))
                        .setErr(new PrintWriter(text, true))
                        .execute("health", "--dir", home.toString());
        return code + " " + text.toString().replaceAll("\\s+", " ");
    }
}

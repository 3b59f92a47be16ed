package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.files.FileTree;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.transport.EnrolmentRefused;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.transport.JoinToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import redis.clients.jedis.RedisClusterClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Certificates and join tokens of a running cluster, with the commands that operators use.
@Tag("full")
@Tag("always")
class SecurityIT {
    @TempDir private Path directory;

    @Test
    void certificatesAndTokensAreManagedByCommands() throws Exception {
        Path home = directory.resolve("cluster");
        try (DevProcess dev = Clusters.start(home, "--groups", "4")) {
            verifyShowAndRenew(home);
            verifyAdminToken(dev.ready());
            String token = verifyJoinToken(home);
            verifyRotationOfTheAuthority(home, dev.ready());
            verifyThatFinalizeWaitsForAllNodes(home, dev.ready());
            verifyRevocation(home, dev.ready());
            verifyThatSecretsAreProtected(home, token);
        }
    }

    private static void verifyShowAndRenew(Path home) throws IOException {
        Ended table = run("cert", "show", "--dir", home.toString());
        assertThat(table.printed()).contains("NODE", "EXPIRES").hasLineCount(4);
        JsonNode before = json("cert", "show", "--dir", home.toString(), "-o", "json");
        assertThat(before).hasSize(3);
        assertThat(run("cert", "renew", "--dir", home.toString()).code()).isZero();
        JsonNode after = json("cert", "show", "--dir", home.toString(), "-o", "json");
        for (int i = 0; i < 3; i++) {
            assertThat(serial(after, i)).isNotEqualTo(serial(before, i));
        }
        Ended rotated = run("cert", "rotate-key", "n2", "--dir", home.toString());
        assertThat(rotated.code()).as(rotated.printed()).isZero();
        String key =
                json("cert", "show", "--dir", home.toString(), "-o", "json")
                        .get(1)
                        .get("certificate")
                        .get("spki_sha256")
                        .asString();
        assertThat(rotated.printed()).contains("Node 2 has the new key " + key);
        assertThat(after.toString()).doesNotContain(key);
    }

    private static void verifyAdminToken(ReadyFile ready) throws IOException {
        ReadyFile.Node first = ready.nodes().getFirst();
        Path file = Path.of(first.dir()).resolve("admin.token");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        try (AdminClient client = new AdminClient()) {
            for (AdminToken wrong : new AdminToken[] {null, AdminToken.of("guess")}) {
                AdminClient.AdminEndpoint endpoint =
                        new AdminClient.AdminEndpoint(first.admin(), wrong);
                assertThat(client.call(endpoint, AdminApi.SECURITY).nodeId()).isEqualTo(1);
                assertThatThrownBy(() -> client.call(endpoint, AdminApi.CERTIFICATE_RENEW))
                        .isInstanceOf(AdminClient.Refused.class)
                        .hasMessageContaining("admin token");
            }
        }
    }

    private String verifyJoinToken(Path home) throws IOException {
        String text = run("token", "create", "--dir", home.toString()).printed().strip();
        JoinToken token = JoinToken.parse(text);
        Announcement announcement =
                new Announcement("127.0.0.1:1", "", new TreeMap<>(), new TreeMap<>(), 1, 99);
        Enrolment.Joined joined = Enrolment.join(token, directory.resolve("joiner"), announcement);
        assertThat(joined.identity().name().node().value()).isEqualTo(4);
        assertThatThrownBy(() -> Enrolment.join(token, directory.resolve("other"), announcement))
                .isInstanceOf(EnrolmentRefused.class)
                .hasMessageContaining("held by another key");

        JsonNode listed = json("token", "list", "--dir", home.toString(), "-o", "json");
        assertThat(listed.get(0).get("state").asString()).isEqualTo("in-flight");
        String id = listed.get(0).get("id").asString();
        assertThat(text).doesNotContain(id);
        Ended revoked = run("token", "revoke", id.substring(0, 12), "--dir", home.toString());
        assertThat(revoked.code()).as(revoked.printed()).isZero();
        assertThat(run("token", "list", "--dir", home.toString()).printed()).contains("aborted");
        return text;
    }

    private static void verifyRotationOfTheAuthority(Path home, ReadyFile ready) throws Exception {
        JsonNode before = json("cert", "show", "--dir", home.toString(), "-o", "json");
        AtomicBoolean stopping = new AtomicBoolean();
        AtomicInteger written = new AtomicInteger();
        AtomicInteger failed = new AtomicInteger();
        try (RedisClusterClient jedis = Clusters.jedis(ready)) {
            Thread writer =
                    Thread.ofPlatform()
                            .start(() -> {
                                while (!stopping.get()) {
                                    try {
                                        jedis.set("k" + written.get(), "v");
                                        written.incrementAndGet();
                                    } catch (RuntimeException e) {
                                        failed.incrementAndGet();
                                    }
                                }
                            });
            assertThat(rotate(home, "stage").code()).isZero();
            await("every node has a new certificate")
                    .atMost(Clusters.READY)
                    .until(() -> rotate(home, "status").printed().contains("ready-to-finalize"));
            assertThat(rotate(home, "finalize").code()).isZero();
            await("every node trusts only the new authority")
                    .atMost(Clusters.READY)
                    .untilAsserted(() -> {
                        JsonNode now = json("cert", "show", "--dir", home.toString(), "-o", "json");
                        for (JsonNode node : now) {
                            assertThat(node.get("trust").get("phase").asString())
                                    .isEqualTo("steady");
                            assertThat(node.get("trust").get("keys_here")).hasSize(1);
                            assertThat(node.get("certificate").get("issuer_sha256"))
                                    .isNotEqualTo(
                                            before.get(0).get("certificate").get("issuer_sha256"));
                        }
                    });
            int previous = written.get();
            await().atMost(Clusters.READY).until(() -> written.get() > previous + 20);
            stopping.set(true);
            writer.join();
        }
        assertThat(failed).hasValue(0);
        // the links were replaced without losing a connection
        for (ReadyFile.Node node : ready.nodes()) {
            assertThat(Clusters.report(node).links())
                    .hasSize(2)
                    .allMatch(NodeReport.Link::up)
                    .allMatch(link -> link.losses() == 0)
                    .allMatch(link -> link.rttMicros() > 0 && link.bytesOut() > 0);
        }
        Ended again = rotate(home, "finalize");
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.printed()).contains("No change of the authority is in progress.");

        // and a restarted node connects with the certificates in its files
        ReadyFile.Node second = ready.nodes().get(1);
        Clusters.kill(second.pid());
        NodeProcess restarted = Clusters.restart(second);
        assertThat(restarted.pid()).isPositive();
        Clusters.awaitReady(second);
    }

    private static void verifyThatFinalizeWaitsForAllNodes(Path home, ReadyFile ready)
            throws IOException {
        // given a node that is down while the next authority is staged
        ReadyFile.Node third = ready.nodes().get(2);
        Clusters.kill(third.pid());
        assertThat(rotate(home, "stage").code()).isZero();
        await("two nodes have new certificates")
                .atMost(Clusters.READY)
                .until(() -> rotate(home, "status").printed().contains("reissued   [1, 2]"));

        // then finalize is refused with the node that is missing
        Ended early = rotate(home, "finalize");
        assertThat(early.code()).isEqualTo(1);
        assertThat(early.printed()).contains("was not finalized").contains("3");
        assertThat(rotate(home, "status").printed()).contains("waiting    [3]");

        // until that node has a new certificate
        assertThat(Clusters.restart(third).pid()).isPositive();
        await("the last node has a new certificate")
                .atMost(Clusters.READY)
                .until(() -> rotate(home, "status").printed().contains("ready-to-finalize"));
        assertThat(rotate(home, "finalize").code()).isZero();
        await("the rotation has ended")
                .atMost(Clusters.READY)
                .until(() -> rotate(home, "status").printed().contains("steady"));
        ready.nodes().forEach(Clusters::awaitReady);
    }

    /// Verifies that files with keys and tokens are readable only by their owner, and that no log
    /// contains any of them.
    private void verifyThatSecretsAreProtected(Path home, String token) throws IOException {
        List<String> secrets = new ArrayList<>(List.of("PRIVATE KEY", token));
        // the secret of the token, which is at the end before the checksum
        secrets.add(token.substring(token.length() - 40, token.length() - 8));
        List<Path> logs = new ArrayList<>();
        int keys = 0;
        for (Path root : List.of(home, directory.resolve("joiner"))) {
            for (Path file : FileTree.files(root).keySet()) {
                String name = file.getFileName().toString();
                if (name.contains(".log") || name.endsWith(".out") || name.endsWith(".err")) {
                    logs.add(file);
                } else if (name.endsWith(".key") || name.endsWith(".token")) {
                    keys++;
                    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .as(file.toString())
                            .isEqualTo("rw-------");
                    Files.readString(file)
                            .lines()
                            .filter(line -> !line.startsWith("-----") && line.length() >= 16)
                            .forEach(secrets::add);
                } else {
                    assertThat(smallText(file)).as(file.toString()).doesNotContain("PRIVATE KEY");
                }
            }
        }
        // three nodes with key, authority and admin token, and the authority of the cluster
        assertThat(keys).isGreaterThanOrEqualTo(9);
        assertThat(logs).hasSizeGreaterThanOrEqualTo(4);
        for (Path log : logs) {
            String text = Files.readString(log, StandardCharsets.ISO_8859_1);
            for (String secret : secrets) {
                assertThat(text.contains(secret)).as("%s contains a secret", log).isFalse();
            }
        }
    }

    /// The text of a small file; empty if the node has deleted it meanwhile.
    private static String smallText(Path file) throws IOException {
        try {
            return Files.size(file) < 1 << 20
                    ? Files.readString(file, StandardCharsets.ISO_8859_1)
                    : "";
        } catch (NoSuchFileException _) {
            return "";
        }
    }

    private static void verifyRevocation(Path home, ReadyFile ready) throws IOException {
        Ended revoked = run("cert", "revoke", "3", "--reason", "lost", "--dir", home.toString());
        assertThat(revoked.code()).as(revoked.printed()).isZero();
        await("node 3 has no links and stops")
                .atMost(Clusters.READY)
                .untilAsserted(() -> {
                    for (ReadyFile.Node node : ready.nodes().subList(0, 2)) {
                        NodeReport report = Clusters.report(node);
                        assertThat(report.nodes())
                                .filteredOn(NodeReport.Node::linkUp)
                                .extracting(NodeReport.Node::id)
                                .containsExactly(1L, 2L);
                    }
                    // node 3 stops as soon as the others refuse it
                    assertThat(ProcessHandle.of(ready.nodes().get(2).pid()))
                            .matches(node -> node.filter(ProcessHandle::isAlive).isEmpty());
                });
        assertThat(run("cert", "show", "--dir", home.toString()).printed())
                .contains("revoked: key")
                .contains("(lost)");
    }

    private static Ended rotate(Path home, String step) {
        return run("cert", "rotate-ca", step, "--dir", home.toString());
    }

    private static String serial(JsonNode shown, int node) {
        return shown.get(node).get("certificate").get("serial").asString();
    }

    private static JsonNode json(String... arguments) throws IOException {
        Ended ended = run(arguments);
        assertThat(ended.code()).as(ended.printed()).isZero();
        return new JsonMapper().readTree(ended.printed());
    }

    private record Ended(int code, String printed) {}

    private static Ended run(String... arguments) {
        StringWriter printed = new StringWriter();
        CommandLine line = Main.commandLine();
        line.setOut(new PrintWriter(printed));
        line.setErr(new PrintWriter(printed));
        return new Ended(line.execute(arguments), printed.toString());
    }
}

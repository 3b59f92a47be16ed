package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.output.RecoveryDocument;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.TokenValidity;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.node.directory.StartRefused;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;

/// Two of three nodes are gone for ever; the third continues alone, and a new one joins.
@Tag("full")
@Tag("always")
class RecoveryIT {
    private static final int GROUPS = 2;
    private static final int KEYS = 100;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir private Path directory;

    @Test
    void theLastNodeContinuesWithoutTheLostOnes() throws Exception {
        try (Fleet fleet = new Fleet(directory, GROUPS, Map.of())) {
            fleet.startAll();
            fleet.run(3, "token", "create").expect(0);
            loseTwoNodes(fleet);
            recover(fleet.home(3));
            fleet.start(3);
            await("the node has applied the withdrawal of the token")
                    .atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(fleet.run(3, "token", "list").expect(0))
                                    .contains("aborted"));
            awaitProblems(
                    fleet, "replicas-missing, critical", "In g1, g2, only 1 of 3 replicas run");
            try (AdminClient client = new AdminClient()) {
                assertThat(
                                client.text(
                                        new AdminEndpoint(fleet.report(3).admin(), null),
                                        AdminApi.METRICS))
                        .contains(
                                "quorate_problems{kind=\"replicas-missing\",severity=\"critical\"}"
                                        + " 1",
                                "\nquorate_rocksdb_memtable_bytes ");
            }
            try (RedisClusterClient jedis = fleet.jedis()) {
                for (int i = 0; i < KEYS; i++) {
                    assertThat(jedis.get("kept:" + i)).isEqualTo("v" + i);
                }
                jedis.set("after", "recovery");
                theLostNodeIsRefused(fleet);
                aNewNodeGetsReplicas(fleet);
            }
        }
    }

    private static void loseTwoNodes(Fleet fleet) throws Exception {
        try (RedisClusterClient jedis = fleet.jedis()) {
            for (int i = 0; i < KEYS; i++) {
                jedis.set("kept:" + i, "v" + i);
            }
            await("node 3 has all writes").atMost(TIMEOUT).until(() -> hasAll(fleet, 3));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(
                                            fleet.run(3, "health")
                                                    .out()
                                                    .lines()
                                                    .filter(line ->
                                                            line.matches(
                                                                    "note:.*| {2}(?!disk-low).*")))
                                    .isEmpty());
            try (Load load = new Load(jedis, "more:", 4)) {
                load.awaitMore(100);
                fleet.kill(1);
                fleet.kill(2);
            }
        }
        theLostQuorumIsExplained(fleet);
        DurableFiles.deleteTree(fleet.home(1));
        fleet.kill(3);
        assertThat(fleet.endsWithin(3, TIMEOUT)).isTrue();
    }

    private static void theLostQuorumIsExplained(Fleet fleet) {
        awaitProblems(
                fleet,
                "Node 1 is down",
                "Node 2 is down",
                "In g0, g1, g2, only 1 of 3 replicas run",
                "quorum-lost, critical, since 2",
                "`quorate recover`");
        assertThat(fleet.run(3, "nodes", "remove", "1", "--force").errors())
                .contains("`quorate recover`");
        try (Jedis plain =
                new Jedis(
                        HostAndPort.from(fleet.redis(3)),
                        DefaultJedisClientConfig.builder()
                                .timeoutMillis((int) TIMEOUT.toMillis())
                                .build())) {
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThatThrownBy(() -> plain.get("kept:0"))
                                    .hasMessageMatching(
                                            "CLUSTERDOWN .*g. has no quorum: n3 cannot reach n1, n2"
                                                    + " of its 3 voters since 2.*"));
        }
    }

    private static void awaitProblems(Fleet fleet, String... parts) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(fleet.run(3, "health").expect(3)).contains(parts));
    }

    private static boolean hasAll(Fleet fleet, int node) throws IOException {
        for (int group = 0; group <= GROUPS; group++) {
            NodeReport.Group here = fleet.group(node, group);
            Long leader = here.leader();
            if (leader == null
                    || fleet.group(leader.intValue(), group).lastIndex() > here.lastIndex()) {
                return false;
            }
        }
        return true;
    }

    private static void recover(Path home) throws Exception {
        String dir = home.toString();
        RecoveryDocument found =
                ReportJson.read(
                        run(0, "recover", "--dir", dir, "-o", "json"), RecoveryDocument.class);
        assertThat(found.needed()).isTrue();
        assertThat(run(0, "recover", "--dir", dir)).contains("revoked recently may be valid again");
        assertThat(found.lost()).containsExactly(1L, 2L);
        assertThat(found.groups())
                .hasSize(GROUPS + 1)
                .allSatisfy(group -> assertThat(group.state()).isEqualTo("incomplete"));

        run(CommandFailure.FAILED, "recover", "--dir", dir, "--apply", "--lost", "2");
        NodeDirectory directory = new NodeDirectory(home);
        for (int millis = 600; !Files.exists(directory.recovery()); millis += 100) {
            Process killed =
                    new ProcessBuilder(
                                    JavaCommand.of(
                                            "recover",
                                            "--dir",
                                            dir,
                                            "--apply",
                                            "--lost",
                                            "1,2",
                                            "--revoke-users",
                                            "none"))
                            .inheritIO()
                            .start();
            if (killed.waitFor(millis, TimeUnit.MILLISECONDS)) {
                break; // it was faster
            }
            killed.destroyForcibly().waitFor();
        }
        if (Files.exists(directory.recovery())) {
            assertThatThrownBy(directory::decide).hasMessageContaining("repeat `quorate recover`");
            run(0, "recover", "--dir", dir, "--apply");
        }

        String again = run(0, "recover", "--dir", dir, "-o", "json");
        assertThat(ReportJson.read(again, RecoveryDocument.class).needed()).isFalse();
    }

    private static void theLostNodeIsRefused(Fleet fleet) throws IOException {
        fleet.launch(2);
        assertThat(fleet.endsWithin(2, TIMEOUT)).isTrue();
        assertThatThrownBy(() -> new NodeDirectory(fleet.home(2)).decide())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("was removed from the cluster");
    }

    private void aNewNodeGetsReplicas(Fleet fleet) throws Exception {
        Path home = directory.resolve("n4");
        Path token = directory.resolve("token");
        FreePorts ports = new FreePorts(new Random());
        try (AdminClient client = new AdminClient()) {
            AdminEndpoint endpoint =
                    new AdminEndpoint(fleet.report(3).admin(), AdminToken.read(fleet.home(3)));
            Files.writeString(
                    token,
                    client.call(
                                    endpoint,
                                    AdminApi.TOKEN_CREATE,
                                    new TokenValidity(Duration.ofMinutes(10).toSeconds()))
                            .token());
        }
        run(
                0,
                "join",
                "--dir",
                home.toString(),
                "--token-file",
                token.toString(),
                "--links",
                "127.0.0.1:" + ports.any(),
                "--redis",
                "127.0.0.1:" + ports.any(),
                "--admin",
                "127.0.0.1:" + ports.any());
        NodeProcess joined = NodeProcess.start(home);
        try {
            await("every group has a voter on the new node")
                    .atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() ->
                            fleet.report(3).groups().stream()
                                    .filter(group -> group.id() > 0)
                                    .allMatch(group ->
                                            Set.copyOf(group.voters()).equals(Set.of(3L, 4L))));
        } finally {
            joined.current().ifPresent(left -> NodeProcess.stop(left, Duration.ofSeconds(10)));
        }
    }

    /// Runs a command, and returns its output.
    private static String run(int exitCode, String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out));
        line.setErr(new PrintWriter(err));
        assertThat(line.execute(arguments)).as(() -> out + "\n" + err).isEqualTo(exitCode);
        return out.toString();
    }
}

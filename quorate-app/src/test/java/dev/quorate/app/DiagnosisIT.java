package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Slow commands, and the files for bug reports, of a running cluster.
@Tag("full")
class DiagnosisIT {
    private static final String VALUE = "value-of-a-user";
    private static final String PASSWORD = "pass-of-a-user";

    @TempDir private Path directory;

    @Test
    void problemsAreExplainedWithoutSecrets() throws Exception {
        Path home = directory.resolve("cluster");
        try (DevProcess dev = Clusters.start(home, "--groups", "4")) {
            ReadyFile ready = dev.ready();
            for (ReadyFile.Node node : ready.nodes()) {
                try (Jedis jedis = client(node)) {
                    jedis.configSet("slowlog-log-slower-than", "0");
                    jedis.aclSetUser("clerk", "on", ">" + PASSWORD, "+@all", "~*");
                    jedis.auth("clerk", PASSWORD);
                }
            }
            try (RedisClusterClient jedis = Clusters.jedis(ready)) {
                for (int i = 0; i < 20; i++) {
                    jedis.set("key-" + i, VALUE);
                }
            }
            verifySlowLog(home);
            try (AdminClient client = new AdminClient()) {
                new AnyNodeCases(ready, client, DiagnosisIT::run).verify(directory);
            }
            String joinToken = run("token", "create", "--dir=" + home).strip();
            NodeProcess.stop(
                    ProcessHandle.of(ready.nodes().get(2).pid()).orElseThrow(),
                    Duration.ofMinutes(1));
            verifyBundle(home, ready, joinToken);
        }
    }

    private static void verifySlowLog(Path home) throws IOException {
        JsonNode answers = new JsonMapper().readTree(run("slowlog", "--dir=" + home, "-o", "json"));
        assertThat(answers).hasSize(3);
        int measured = 0;
        for (JsonNode answer : answers) {
            for (JsonNode command : answer.get("commands")) {
                boolean isSet = command.get("arguments").get(0).asString().equals("SET");
                if (isSet && !command.get("log_micros").isNull()) {
                    measured++;
                    assertThat(command.get("group").asLong()).isBetween(1L, 4L);
                    long stages =
                            command.get("wait_micros").asLong()
                                    + command.get("log_micros").asLong()
                                    + command.get("apply_micros").asLong();
                    assertThat(stages)
                            .isBetween(
                                    command.get("duration_micros").asLong() - 3,
                                    command.get("duration_micros").asLong());
                }
            }
        }
        assertThat(measured).isPositive();
        assertThat(run("slowlog", "--dir=" + home)).contains("TOOK", "SET key-1 " + VALUE);
    }

    private void verifyBundle(Path home, ReadyFile ready, String joinToken) throws IOException {
        Path file = directory.resolve("bundle.zip");
        String printed = run("debug", "bundle", "--dir=" + home, "--file=" + file);
        assertThat(printed)
                .contains("with n1, n2, node-3-not-running", "missing: n3 does not answer");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");

        Map<String, String> files = read(file);
        assertThat(files.get("README.txt")).contains("Nodes: n1, n2, node-3", "Missing: n3");
        assertThat(files.get("n1/threads.txt")).containsAnyOf("quorate-loop", "quorate-reactor");
        assertThat(files.get("n1/settings.json")).contains("raft.heartbeat");
        assertThat(files.get("n1/files.txt")).contains("journal/", "admin.token");
        assertThat(files.get("n1/slowlog.json")).contains("\"SET\"").doesNotContain("key-");
        assertThat(files.get("n1/node.log")).contains("Redis listener started");
        assertThat(files.get("node-3-not-running/node.log")).contains("Stopped.");
        assertThat(files.get("n2/metrics.txt")).contains("quorate_ready");
        assertThat(files.keySet())
                .contains("n2/status.json", "n2/decisions.json", "n2/certificates.json");

        List<String> secrets = new ArrayList<>(List.of(VALUE, PASSWORD, joinToken, "PRIVATE KEY"));
        for (ReadyFile.Node node : ready.nodes()) {
            secrets.add(Files.readString(Path.of(node.dir()).resolve("admin.token")).strip());
        }
        files.forEach((name, text) ->
                assertThat(text).as(name).doesNotContain(secrets.toArray(String[]::new)));
    }

    private static Jedis client(ReadyFile.Node node) {
        return new Jedis(
                HostAndPort.from(node.redis()),
                DefaultJedisClientConfig.builder().timeoutMillis(60_000).build());
    }

    /// The files of the archive, without their common directory.
    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (ZipFile zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                try (InputStream in = zip.getInputStream(entry)) {
                    files.put(
                            entry.getName().substring(entry.getName().indexOf('/') + 1),
                            new String(in.readAllBytes(), StandardCharsets.UTF_8));
                }
            }
        }
        return files;
    }

    /// Runs a command that succeeds, and returns what it prints.
    private static String run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        assertThat(line.execute(arguments)).as("%s", err).isZero();
        return out.toString();
    }
}

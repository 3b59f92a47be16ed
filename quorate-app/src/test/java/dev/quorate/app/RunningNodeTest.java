package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.node.Founders;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Settings and errors at the start of a node.
class RunningNodeTest {
    /// Longer than the limit of DNS labels, so that it is refused without a query.
    private static final String UNRESOLVABLE = "x".repeat(64);

    @TempDir private Path directory;

    @Test
    void unresolvableHostNameIsReported() throws IOException {
        Path home = directory.resolve("node-1");
        Map<String, String> settings = Map.of("engine.kind", "memory", "journal.segment", "8MiB");
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(home, "127.0.0.1:7101", "", "", settings)),
                        1,
                        1,
                        directory.resolve("ca")));
        Path file = home.resolve(QuorateConfig.FILE);
        Files.writeString(file, Files.readString(file).replace("127.0.0.1", UNRESOLVABLE));

        assertThatThrownBy(() -> RunningNode.start(home))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("cannot resolve " + UNRESOLVABLE);
    }

    @Test
    void numberOfRedisClientsIsASetting() throws IOException {
        FreePorts ports = new FreePorts(new Random());
        HostAndPort redis = new HostAndPort("127.0.0.1", ports.any());
        Path home = directory.resolve("node-1");
        Map<String, String> settings = Map.of("engine.kind", "memory", "redis.max-clients", "2345");
        String links = "127.0.0.1:" + ports.any();
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(home, links, redis.toString(), "", settings)),
                        1,
                        1,
                        directory.resolve("ca")));

        try (RunningNode _ = RunningNode.start(home)) {
            await("the Redis listener has started")
                    .atMost(Clusters.READY)
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        try (Jedis jedis = new Jedis(redis)) {
                            assertThat(jedis.configGet("maxclients"))
                                    .containsEntry("maxclients", "2345");
                        }
                    });
        }
    }

    @Test
    void aGuardWithoutItsCompanionIsRefusedAndOtherIgnoredSettingsAreNamed() {
        for (String guard :
                List.of(
                        "redis.tls-client-ca",
                        "redis.tls-key",
                        "admin.client-ca",
                        "admin.certificate",
                        "admin.key")) {
            QuorateConfig config =
                    QuorateConfig.load(
                            directory,
                            Map.of(),
                            Map.of(
                                    "redis.plain",
                                    "127.0.0.1:0",
                                    "admin.listen",
                                    "127.0.0.1:0",
                                    guard,
                                    "x.pem"));
            assertThatThrownBy(() -> RunningNode.check(config)).hasMessageContaining(guard);
        }
        assertThat(
                        CompanionSettings.warnings(
                                QuorateConfig.load(
                                        directory, Map.of(), Map.of("tracing.ratio", "1"))))
                .containsExactly("tracing.ratio has no effect without tracing.endpoint");
    }

    @Test
    void otherUsersLoseTheirRightsToDataAndSecrets() throws IOException {
        Path home = directory.resolve("node-1");
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(home, "127.0.0.1:7101", "", "", Map.of())),
                        1,
                        1,
                        directory.resolve("ca")));
        assertThat(Files.getPosixFilePermissions(home))
                .isEqualTo(PosixFilePermissions.fromString("rwx------"));
        Path token = Files.createFile(home.resolve("admin.token"));
        Path shared = Files.createFile(directory.resolve("shared.key"));
        for (Path path : List.of(home, token, shared)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        QuorateConfig config =
                QuorateConfig.load(home, Map.of(), Map.of("redis.tls-key", shared.toString()));
        assertThatThrownBy(() -> PrivateFiles.protect(config))
                .hasMessageContaining("shared.key may be read by others");

        // a node that has run before still starts
        Files.writeString(new NodeDirectory(home).catalog(), "");
        Files.createDirectories(new NodeDirectory(home).journal());
        PrivateFiles.protect(config);

        for (Path path : List.of(home, token)) {
            assertThat(Files.getPosixFilePermissions(path))
                    .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
        }
    }

    @Test
    void aPasswordFileIsProtectedOrReportedButStopsNoStart() throws IOException {
        Path home = directory.resolve("node-1");
        Founders.prepare(
                new Founders.Plan(
                        List.of(new Founders.Founder(home, "127.0.0.1:7101", "", "", Map.of())),
                        1,
                        1,
                        directory.resolve("ca")));
        StringWriter warnings = new StringWriter();
        for (Path file : List.of(home.resolve("inside"), directory.resolve("outside"))) {
            Files.setPosixFilePermissions(
                    Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
            PrivateFiles.protect(
                    QuorateConfig.load(
                            home, Map.of(), Map.of("redis.password-file", file.toString())));
            PrivateFiles.warnIfShared(file, new PrintWriter(warnings));
        }
        assertThat(warnings.toString())
                .contains("outside may be read by others")
                .doesNotContain("inside");
    }
}

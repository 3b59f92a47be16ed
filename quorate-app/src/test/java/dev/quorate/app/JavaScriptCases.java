package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Redis clients for Node.js work without changes, also while a node is killed and started again.
/// The scripts and the versions of the clients are in `src/test/resources/node`.
abstract class JavaScriptCases {
    private static final int MINUTES_MAX = 5;

    /// Packages are installed here, because the scripts must be beside them.
    private static final Path SCRIPTS = Path.of("target", "redis-clients").toAbsolutePath();

    private static final List<String> FILES =
            List.of(
                    "package.json",
                    "package-lock.json",
                    "bullmq.mjs",
                    "ioredis.mjs",
                    "node-redis.mjs",
                    "socket-io.mjs");

    @TempDir private static Path directory;
    private static DevProcess dev;

    @BeforeAll
    static void start() throws Exception {
        boolean isInstalled =
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(folder -> Path.of(folder, "npm").toFile().canExecute());
        assumeTrue(isInstalled, "npm is not installed: apt-get install nodejs npm");
        Files.createDirectories(SCRIPTS);
        for (String file : FILES) {
            ClientScript.install("/node/" + file, SCRIPTS.resolve(file));
        }
        Path printed = directory.resolve("npm.out");
        Process npm =
                new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
                        .directory(SCRIPTS.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(printed.toFile())
                        .start();
        assertThat(npm.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as("npm ci has ended").isTrue();
        assertThat(npm.exitValue()).as("npm ci: " + Files.readString(printed)).isZero();
        dev = ClientLibrariesIT.emptyCluster();
    }

    @Test
    void clientsWorkWhileANodeIsKilledAndComesBack() throws IOException {
        List<ClientScript> scripts = new ArrayList<>();
        try (RepeatedWork none = new RepeatedWork()) {
            for (String name : List.of("bullmq", "ioredis", "node-redis")) {
                List<String> command = new ArrayList<>(List.of("node", name + ".mjs"));
                for (ReadyFile.Node node : dev.ready().nodes()) {
                    command.add(node.redis().substring(node.redis().lastIndexOf(':') + 1));
                }
                Path errors = directory.resolve(name + ".err");
                scripts.add(new ClientScript(SCRIPTS, errors, command));
                scripts.getLast().awaitRunning();
            }
            none.continueWithout(dev.ready().nodes().getLast(), scripts);
        } finally {
            scripts.forEach(ClientScript::close);
        }
    }

    @Test
    void socketIoServersOnTwoNodesShareTheirRooms() throws IOException {
        List<String> command = new ArrayList<>(List.of("node", "socket-io.mjs"));
        for (ReadyFile.Node node : ClientLibrariesIT.emptyCluster().ready().nodes().subList(0, 2)) {
            command.add(node.plain().substring(node.plain().lastIndexOf(':') + 1));
        }
        try (ClientScript script =
                new ClientScript(SCRIPTS, directory.resolve("socket-io.err"), command)) {
            script.awaitEnd();
        }
    }

    @Test
    void bullMqRunsWithItsDefaultsOnThePlainPort() throws IOException {
        String plain = ClientLibrariesIT.emptyCluster().ready().nodes().getFirst().plain();
        List<String> command =
                List.of("node", "bullmq.mjs", plain.substring(plain.lastIndexOf(':') + 1));
        try (ClientScript script =
                new ClientScript(SCRIPTS, directory.resolve("plain.err"), command)) {
            script.awaitEnd();
        }
    }
}

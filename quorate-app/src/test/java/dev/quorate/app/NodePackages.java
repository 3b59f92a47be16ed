package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The scripts in `src/test/resources/node`, with the packages that they import. Needs npm.
final class NodePackages {
    private static final int MINUTES_MAX = 5;

    /// Several test processes may install at the same time.
    private static final Path SCRIPTS =
            Path.of("target", "redis-clients", Long.toString(ProcessHandle.current().pid()))
                    .toAbsolutePath();

    private static final List<String> FILES =
            List.of(
                    "package.json",
                    "package-lock.json",
                    "bullmq.mjs",
                    "bullmq-bulk.mjs",
                    "ioredis.mjs",
                    "node-redis.mjs",
                    "socket-io.mjs");

    private static boolean isInstalled;

    private NodePackages() {}

    /// The directory of the scripts. The first call installs them.
    static synchronized Path installed() throws IOException, InterruptedException {
        if (isInstalled) {
            return SCRIPTS;
        }
        Files.createDirectories(SCRIPTS);
        for (String file : FILES) {
            ClientScript.install("/node/" + file, SCRIPTS.resolve(file));
        }
        Path printed = SCRIPTS.resolve("npm.out");
        Process npm =
                new ProcessBuilder("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund")
                        .directory(SCRIPTS.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(printed.toFile())
                        .start();
        assertThat(npm.waitFor(MINUTES_MAX, TimeUnit.MINUTES)).as("npm ci has ended").isTrue();
        assertThat(npm.exitValue()).as("npm ci: " + Files.readString(printed)).isZero();
        isInstalled = true;
        return SCRIPTS;
    }
}

package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.node.Founders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// `quorate changes` as a process whose consumer has ended.
@Tag("full")
class ChangesOutputIT {
    private final FreePorts ports = new FreePorts(new Random());
    private final String redis = "127.0.0.1:" + ports.any();

    @TempDir Path directory;

    @Test
    void changesThatWereNotPrintedAreRepeated() throws Exception {
        Path home = directory.resolve("node-1");
        Founders.Founder founder =
                new Founders.Founder(
                        home,
                        "127.0.0.1:" + ports.any(),
                        redis,
                        "127.0.0.1:" + ports.any(),
                        Map.of());
        Founders.prepare(new Founders.Plan(List.of(founder), 1, 1, directory.resolve("ca")));
        try (RunningNode _ = RunningNode.start(home)) {
            await().atMost(Clusters.READY).ignoreExceptions().until(this::write);
            String[] backup = {
                "backup",
                directory.resolve("backups").toString(),
                "--continuous",
                "--dir",
                home.toString()
            };
            assertThat(Main.commandLine(backup).execute(backup)).isZero();

            await().atMost(Clusters.READY)
                    .untilAsserted(() -> {
                        Process unread = changes();
                        unread.getInputStream().close();
                        assertThat(new String(unread.getErrorStream().readAllBytes(), UTF_8))
                                .contains("were not printed");
                        assertThat(unread.waitFor()).isOne();
                    });

            assertThat(new String(changes().getInputStream().readAllBytes(), UTF_8))
                    .contains("bicycle");
        }
    }

    private boolean write() {
        try (Jedis jedis = new Jedis(HostAndPort.from(redis))) {
            return jedis.set("item", "bicycle").equals("OK");
        }
    }

    private Process changes() throws IOException {
        String position = directory.resolve("position").toString();
        return new ProcessBuilder(
                        JavaCommand.of(
                                "changes",
                                "--from",
                                "all",
                                "--server",
                                redis,
                                "--position-file",
                                position))
                .start();
    }
}

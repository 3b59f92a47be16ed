package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.node.Founders;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The script that starts Java, as a checkout and the packages use it.
@Tag("full")
class LauncherIT {
    @TempDir private Path directory;

    @Test
    void aNodeGetsTheMemoryOfItsSettingAndTheCollectorOfItsUser() throws IOException {
        FreePorts ports = new FreePorts(new Random());
        Path home = directory.resolve("a node");
        String admin = "127.0.0.1:" + ports.any();
        Map<String, String> settings = Map.of("memory", "1GiB", "journal.segment", "8MiB");
        Founders.Founder founder =
                new Founders.Founder(home, "127.0.0.1:" + ports.any(), "", admin, settings);
        Founders.prepare(new Founders.Plan(List.of(founder), 1, 1, directory.resolve("ca")));

        Process node = withG1("JAVA_TOOL_OPTIONS", "start", "--dir", home.toString());
        try (AdminClient client = new AdminClient()) {
            AdminEndpoint endpoint = new AdminEndpoint("http://" + admin, null);
            String metrics =
                    await("the node answers")
                            .atMost(Clusters.READY)
                            .failFast(() -> assertThat(node.isAlive()).as(output()).isTrue())
                            .ignoreExceptions()
                            .until(() -> client.text(endpoint, AdminApi.METRICS), _ -> true);
            assertThat(metrics)
                    .contains(
                            "quorate_memory_limit_bytes{part=\"heap\"} 5",
                            "\nquorate_rocksdb_write_stall_seconds_total 0");
            assertThat(output())
                    .contains(
                            "Memory: 1024 MiB, of which heap 512 MiB, block cache 80 MiB, memtables"
                                    + " 48 MiB; collectors: G1");
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }

    @Test
    void aCommandRunsWithTheCollectorOfItsUser() throws IOException {
        int code = withG1("QUORATE_JAVA_OPTS", "--version").onExit().join().exitValue();
        assertThat(code).as(output()).isZero();
    }

    private Process withG1(String variable, String... arguments) throws IOException {
        String script = "set -euo pipefail; . ../tools/jdk.sh; jdk=$0; run_java \"$@\"";
        List<String> command =
                new ArrayList<>(List.of("bash", "-c", script, System.getProperty("java.home")));
        command.addAll(
                List.of(System.getProperty("quorate.classpath").split(File.pathSeparator, 2)));
        command.add(Main.class.getName());
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put(variable, "-XX:+UseG1GC -XX:TieredStopAtLevel=1");
        return builder.redirectOutput(directory.resolve("out").toFile()).start();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("out"));
    }
}

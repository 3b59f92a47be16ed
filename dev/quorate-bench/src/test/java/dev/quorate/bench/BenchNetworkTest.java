package dev.quorate.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
@Tag("needs:root")
@EnabledOnOs(OS.LINUX)
class BenchNetworkTest {
    private static final Duration ROUND_TRIP = Duration.ofMillis(600);

    /// Runs in the namespace: writes its findings to a file, leaves a process on a host, and ends
    /// without cleaning up.
    static final class Inside {
        private Inside() {}

        public static void main(String[] args) throws IOException {
            assertThat(BenchNetwork.isInside()).isTrue();
            List<BenchHost> hosts = new BenchNetwork(1_400, ROUND_TRIP).create();
            BenchHost first = hosts.getFirst();
            long toHost = connectMillis(first, hosts.getLast().address() + "/1");
            try (ServerSocket client = new ServerSocket(0)) {
                long toClient = connectMillis(first, "10.77.1.1/" + client.getLocalPort());
                Process left =
                        new ProcessBuilder(first.command(List.of("tail", "-f", "/dev/null")))
                                .start();
                String link = output(first, "ip link show eth0");
                Files.write(
                        Path.of(args[0]),
                        List.of("" + toHost, "" + toClient, "" + left.pid(), link));
            }
            Runtime.getRuntime().halt(0);
        }

        /// One round trip, whether the connection is accepted or refused.
        private static long connectMillis(BenchHost from, String to) throws IOException {
            long startNanos = System.nanoTime();
            output(from, ": </dev/tcp/" + to);
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        }

        private static String output(BenchHost host, String script) throws IOException {
            Process process =
                    new ProcessBuilder(host.command(List.of("bash", "-c", script))).start();
            return new String(process.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void onlyPacketsBetweenHostsAreDelayedAndNoProcessOutlivesTheBenchmark(@TempDir Path directory)
            throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may make namespaces");
        Path findings = directory.resolve("findings");
        Process inside =
                new ProcessBuilder(
                                BenchNetwork.relaunch(Inside.class, List.of(findings.toString())))
                        .redirectErrorStream(true)
                        .start();
        String printed = new String(inside.getInputStream().readAllBytes(), UTF_8);

        assertThat(inside.waitFor()).as(printed).isZero();
        assertThat(BenchNetwork.isInside()).isFalse();
        List<String> lines = Files.readAllLines(findings);
        assertThat(Long.parseLong(lines.get(0))).isGreaterThanOrEqualTo(ROUND_TRIP.toMillis());
        assertThat(Long.parseLong(lines.get(1)))
                .isLessThan(Long.parseLong(lines.get(0)) - ROUND_TRIP.toMillis() / 2);
        assertThat(lines.get(3)).contains("mtu 1400");
        // a process that has ended has no namespace, even if its exit status is not collected
        Path namespace = Path.of("/proc", lines.get(2), "ns", "net");
        for (int poll = 0; poll < 100 && Files.exists(namespace); poll++) {
            UsageMeter.pause(Duration.ofMillis(100));
        }
        assertThat(Files.exists(namespace)).isFalse();
    }
}

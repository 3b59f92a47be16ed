package dev.quorate.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.tables.search.Geofences;
import dev.quorate.tables.store.Tables;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/// Five nodes with tables. The second one is a process that can be killed; the others run here.
public final class TableNodes implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path directory;
    private final List<Quorate> nodes = new ArrayList<>();
    private Process process;

    TableNodes(Path directory, int groups) throws IOException {
        this.directory = directory;
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 5; i++) {
            founders.add(
                    new Founders.Founder(
                            directory.resolve("n" + i),
                            "127.0.0.1:" + freePort(),
                            "",
                            "",
                            Map.of(
                                    "journal.segment",
                                    "8MiB",
                                    "raft.election-timeout",
                                    "1500ms",
                                    "apply.flush-every",
                                    "3s")));
        }
        Founders.prepare(new Founders.Plan(founders, groups, 3, directory.resolve("ca")));
        startProcess();
        for (int i : List.of(1, 3, 4, 5)) {
            nodes.add(start(directory.resolve("n" + i)));
        }
        nodes.forEach(node -> assertThat(node.awaitReady(LIMIT)).isTrue());
    }

    private static final Set<Integer> CHOSEN = ConcurrentHashMap.newKeySet();

    /// Free for UDP and TCP, and below the ports of the system and of the other modules' tests.
    public static int freePort() {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(2_000, 6_000);
            if (!CHOSEN.add(port)) {
                continue;
            } // its node may not have bound it yet
            try (var _ = new DatagramSocket(port, InetAddress.getLoopbackAddress());
                    var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return port;
            } catch (IOException _) {
                // in use
            }
        }
    }

    static Tables tables(Path directory) {
        return Tables.in(directory.resolve("data"), Geofences.FENCES, Geofences.PRESENCE);
    }

    private static Quorate start(Path directory) {
        return Quorate.start(QuorateConfig.load(directory), tables(directory));
    }

    /// Runs a node until the standard input ends.
    public static void main(String[] arguments) throws IOException {
        try (Quorate _ = start(Path.of(arguments[0]))) {
            System.in.readAllBytes();
        }
    }

    void startProcess() throws IOException {
        process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx400m",
                                "-cp",
                                System.getProperty("java.class.path"),
                                TableNodes.class.getName(),
                                directory.resolve("n2").toString())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("n2.log").toFile()))
                        .start();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    Quorate first() {
        return nodes.getFirst();
    }

    Quorate last() {
        return nodes.getLast();
    }

    long spilledBytes() {
        return nodes.stream().mapToLong(node -> node.queries().status().spilledBytes()).sum();
    }

    void awaitNothingKept() {
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(nodes)
                                .map(node -> node.queries().status())
                                .allMatch(status ->
                                        status.running() == 0
                                                && status.openViews() == 0
                                                && status.memoryBytes() == 0
                                                && status.spillBytes() == 0));
    }

    @Override
    public void close() {
        kill();
        nodes.parallelStream().forEach(Quorate::close);
    }
}

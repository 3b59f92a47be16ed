package dev.quorate.examples;

import static dev.quorate.examples.LedgerDisasterIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.examples.sql.SqlDatabase;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The SQL database in real processes with a heap of 256 MiB, beside a model.
@Tag("full")
class SqlDatabaseIT {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int KEYS = 60;

    @TempDir Path directory;

    private final List<ExampleProcess> processes = new ArrayList<>();
    private final Map<Integer, Long> model = new TreeMap<>();
    private final Random random = new Random(1);

    private record Node(ExampleProcess process, Path home, String settings) {
        String sql(String statement) throws IOException {
            return process.execute(statement);
        }

        String command(Object... words) throws Exception {
            return quorate(0, Stream.concat(Stream.of(words), Stream.of("--dir", home)).toArray());
        }

        void restart() throws IOException {
            Files.writeString(Files.createDirectories(home).resolve("quorate.toml"), settings);
            process.start();
        }
    }

    @BeforeEach
    void createSecret() throws Exception {
        quorate(0, "secret", directory.resolve("secret"));
    }

    @AfterEach
    void stop() {
        processes.forEach(ExampleProcess::kill);
    }

    /// Starts one node of a cluster, whose founders have the first ports.
    private Node begin(String cluster, int port, int founders, int number) throws IOException {
        String settings =
                """
                [cluster]
                name = "%s"
                secret-file = "%s"
                founders = "%s"
                groups = 2
                [links]
                listen = "127.0.0.1:%d"
                """
                        .formatted(
                                cluster,
                                directory.resolve("secret"),
                                IntStream.range(port, port + founders)
                                        .mapToObj(one -> "127.0.0.1:" + one)
                                        .collect(Collectors.joining(",")),
                                port + number);
        Path home = directory.resolve(cluster + number);
        Node node = new Node(new ExampleProcess(SqlDatabase.class, home, number), home, settings);
        node.restart();
        processes.add(node.process);
        return node;
    }

    private static Node ready(Node node) throws IOException {
        node.process.awaitReady();
        return node;
    }

    private Node single(String cluster) throws IOException {
        return ready(begin(cluster, ExamplesIT.freePorts(), 1, 0));
    }

    /// Repeating one of these statements is harmless.
    private void write(Node node, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            int key = random.nextInt(KEYS);
            if (random.nextInt(5) == 0) {
                node.sql("delete t " + key);
                model.remove(key);
            } else {
                model.put(key, (long) random.nextInt(1_000));
                node.sql("insert t %d %d".formatted(key, model.get(key)));
            }
        }
    }

    private static void check(Node node, Map<Integer, Long> expected) throws IOException {
        for (int key = 0; key < KEYS; key++) {
            assertThat(node.sql("select t " + key))
                    .isEqualTo(
                            expected.containsKey(key)
                                    ? "{id=%d, n=%d}".formatted(key, expected.get(key))
                                    : "none");
        }
        assertThat(node.sql("sum t n"))
                .isEqualTo(Long.toString(expected.values().stream().mapToLong(n -> n).sum()));
    }

    @Test
    void itAgreesWithAModelThroughFailuresMovesAndRestores() throws Exception {
        int port = ExamplesIT.freePorts();
        List<Node> nodes = new ArrayList<>();
        for (int number = 0; number < 3; number++) {
            nodes.add(begin("first", port, 3, number));
        }
        for (Node node : nodes) {
            ready(node);
        }
        Node first = nodes.getFirst();
        first.sql("create t id n");
        write(nodes.get(1), 100);
        first.command("backup", directory.resolve("archive"), "--continuous");

        // a node misses DDL, and all are killed before they have committed its rows
        nodes.get(2).process.kill();
        first.sql("create late id a b");
        first.sql("insert late 1 x y");
        first.sql("drop late a");
        first.sql("add late c");
        first.sql("insert late 2 u v");
        write(first, 50);
        processes.forEach(ExampleProcess::kill);
        ExampleProcess.startAll(processes);
        check(nodes.get(2), model);
        assertThat(nodes.get(2).sql("select late 1") + nodes.get(2).sql("select late 2"))
                .isEqualTo("{id=1, b=y}{id=2, b=u, c=v}");

        nodes.get(1).process.kill();
        DurableFiles.deleteTree(nodes.get(1).home);
        nodes.get(1).restart();
        write(first, 50);
        check(ready(nodes.get(1)), model);

        Node fourth = ready(begin("first", port, 3, 3));
        CompletableFuture<String> split =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return first.command("groups", "split", 1, "--wait");
                            } catch (Exception failure) {
                                throw new IllegalStateException(failure);
                            }
                        },
                        Thread::startVirtualThread);
        while (!split.isDone()) {
            write(fourth, 10);
        }
        split.join();

        check(fourth, model);
        first.command("check");

        Map<Integer, Long> earlier = new TreeMap<>(model);
        Instant moment = Instant.now();
        Node standby = single("standby");
        standby.command("standby", "follow", directory.resolve("archive"));
        write(first, 100);
        first.command("standby", "hand-over");
        standby.command("standby", "promote");
        processes.stream().limit(4).forEach(ExampleProcess::kill);
        write(standby, 20);
        check(standby, model);

        Node restored = single("restored");
        restored.command("restore", directory.resolve("archive"), "--at", moment);
        check(restored, earlier);
        assertThat(restored.sql("select late 2")).isEqualTo("{id=2, b=u, c=v}");
    }

    @Test
    void oneOfTwoNodesIsRecoveredWithTheWritesInItsLog() throws Exception {
        int port = ExamplesIT.freePorts();
        Node survivor = begin("pair", port, 2, 0);
        ready(begin("pair", port, 2, 1));
        ready(survivor).sql("create t id n");
        write(survivor, 50);
        processes.forEach(ExampleProcess::kill);

        assertThat(quorate(1, "recover", "--dir", survivor.home)).contains("--machines");
        survivor.command(
                "recover",
                "--machines",
                SqlDatabase.class.getName() + "#STOPPED",
                "--class-path",
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .filter(entry -> Files.exists(Path.of(entry)))
                        .collect(Collectors.joining(File.pathSeparator)),
                "--apply",
                "--lost",
                2,
                "--yes");
        survivor.restart();
        check(ready(survivor), model);
    }

    @Test
    void aGibibyteIsCopiedMovedAndRestoredWithinTheHeap() throws Exception {
        int rows = Integer.getInteger("sql.mebibytes", 1_024) * 16;
        int port = ExamplesIT.freePorts();
        Node first = ready(begin("large", port, 1, 0));
        first.sql("create t id n text");
        byte[] noise = new byte[48 << 10];
        for (int row = 0; row < rows; row++) {
            random.nextBytes(noise);
            first.sql("insert t %d 1 %s".formatted(row, Base64.getEncoder().encodeToString(noise)));
        }
        first.command("groups", "merge", 2, 1, "--wait");
        first.command("backup", directory.resolve("backups"));
        Node second = ready(begin("large", port, 1, 1));
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> Files.isDirectory(second.home.resolve("engine/group-1/2")));
        assertThat(second.sql("sum t n")).isEqualTo(Integer.toString(rows));
        processes.forEach(ExampleProcess::kill);

        Node restored = single("restored");
        restored.command("restore", directory.resolve("backups"));
        assertThat(restored.sql("sum t n")).isEqualTo(Integer.toString(rows));
    }
}

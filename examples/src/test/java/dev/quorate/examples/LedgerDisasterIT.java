package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.metadata.Founding;
import dev.quorate.node.Founders;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backup, restore and recovery of an application, with its processes and those of `quorate`.
@Tag("full")
class LedgerDisasterIT {
    private static final int BOOKS = 12;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir Path directory;
    private final List<ExampleProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(ExampleProcess::kill);
    }

    @Test
    void theLedgerIsRestoredIntoASmallerClusterAndRecoveredFromOneNode() throws Exception {
        ExampleProcess first = found("old", 3, 2);
        Path survivor = directory.resolve("old/node-1");
        Path backups = directory.resolve("backups");
        for (int book = 0; book < BOOKS; book++) {
            first.execute("open book%d ada %d".formatted(book, book));
        }
        first.execute("define");
        assertThat(first.execute("invoice")).isEqualTo("1");
        long token = Long.parseLong(first.execute("token"));
        assertThat(quorate(0, "backup", backups, "--dir", survivor))
                .doesNotContain("the one before");

        first.execute("open later bob 5");
        first.execute("open other eve 2");
        first.execute("transfer other eve later bob 2");
        assertThat(first.execute("invoice")).isEqualTo("2");
        await().atMost(LIMIT)
                .until(() -> {
                    first.execute("open filler " + "x".repeat(200_000) + " 0");
                    return first.execute("compacted").equals("true");
                });
        assertThat(quorate(1, "recover", "--dir", survivor)).contains("is running");
        stop();

        ExampleProcess restored = found("new", 1, 5);
        assertThat(quorate(0, "restore", backups, "--dir", directory.resolve("new/node-1")))
                .contains("settings: 1; sequences: 1");
        assertHasBooksAndDefinitions(restored, token);
        assertThat(restored.execute("show later")).isEqualTo("{}");
        assertThat(Long.parseLong(restored.execute("invoice"))).isGreaterThan(2);
        stop();

        String plan =
                quorate(
                        0,
                        "recover",
                        "--dir",
                        survivor,
                        "--machines",
                        ServiceLedger.class.getName() + "#SERVICE",
                        "--class-path",
                        classesOfExamples(),
                        "--revoke-users",
                        "none");
        assertThat(
                        quorate(
                                0,
                                "recover",
                                "--dir",
                                survivor,
                                "--apply",
                                "--lost",
                                "2,3",
                                "--revoke-users",
                                "none"))
                .startsWith(plan.substring(0, plan.indexOf("Nothing was changed")));
        ExampleProcess.startAll(List.of(first));
        assertHasBooksAndDefinitions(first, token);
        assertThat(first.execute("show later")).isEqualTo("{bob=7}");
        assertThat(Long.parseLong(first.execute("invoice"))).isGreaterThan(2);
    }

    @Test
    void theTotalHoldsInEverySnapshotOfFiveNodesWhileACoordinatorIsKilledAndABookMoves()
            throws Exception {
        ExampleProcess auditor = found("five", 5, 4);
        for (int book = 0; book < BOOKS; book++) {
            auditor.execute("open book" + book + " ada 1000");
        }
        AtomicInteger transfers = new AtomicInteger();
        try (ExecutorService clients = Executors.newCachedThreadPool()) {
            try {
                processes.stream()
                        .skip(2)
                        .forEach(node -> clients.execute(() -> transfer(node, transfers)));
                audit(auditor, () -> transfers.get() > 30);
                processes.getLast().kill();
                VShardId vshard = KeySlot.vshardOf(Bytes.utf8("book0").toByteArray());
                long target = Founding.groupOf(vshard, 4).value() % 4 + 1;
                Future<String> move =
                        clients.submit(() ->
                                quorate(
                                        0,
                                        "groups",
                                        "move",
                                        vshard.value(),
                                        "--to",
                                        target,
                                        "--wait",
                                        "--dir",
                                        directory.resolve("five/node-1")));
                int enough = transfers.get() + 30;
                audit(auditor, () -> move.isDone() && transfers.get() > enough);
                move.get();
            } finally {
                stop();
            }
        }
    }

    private static void audit(ExampleProcess node, BooleanSupplier isDone) {
        await().atMost(LIMIT.multipliedBy(3))
                .until(() -> {
                    assertThat(node.execute("total")).isEqualTo(Integer.toString(1000 * BOOKS));
                    return isDone.getAsBoolean();
                });
    }

    private static void transfer(ExampleProcess node, AtomicInteger transfers) {
        Random random = new Random(transfers.get());
        try {
            while (true) {
                String reply =
                        node.executeOnce(
                                "transfer book%d ada book%d ada %d"
                                        .formatted(
                                                random.nextInt(BOOKS),
                                                random.nextInt(BOOKS),
                                                random.nextInt(99)));
                transfers.addAndGet(reply.startsWith("{") ? 1 : 0);
            }
        } catch (IOException _) {
            // the node was killed
        }
    }

    private static void assertHasBooksAndDefinitions(ExampleProcess node, long token)
            throws IOException {
        for (int book = 0; book < BOOKS; book++) {
            assertThat(node.execute("show book" + book)).isEqualTo("{ada=" + book + "}");
        }
        assertThat(node.execute("move book5 ada bob 2")).isEqualTo("{ada=3, bob=2}");
        await().atMost(LIMIT)
                .until(
                        () -> node.execute("definitions"),
                        "[create books, alter books] EUR"::equals);
        assertThat(Long.parseLong(node.execute("token"))).isGreaterThan(token);
    }

    /// @return the first node, which has an admin interface
    private ExampleProcess found(String name, int size, int groups) throws IOException {
        Path home = directory.resolve(name);
        int port = ExamplesIT.freePorts();
        int adminPort = new FreePorts(new Random()).any();
        List<Founders.Founder> founders = new ArrayList<>();
        List<ExampleProcess> nodes = new ArrayList<>();
        for (int n = 1; n <= size; n++) {
            founders.add(
                    new Founders.Founder(
                            home.resolve("node-" + n),
                            "127.0.0.1:" + (port + n - 1),
                            "",
                            n == 1 ? "127.0.0.1:" + adminPort : "",
                            Map.of("journal.segment", "16MiB", "raft.keep-entries", "2")));
            nodes.add(new ExampleProcess(OperatedLedger.class, home, n));
        }
        Founders.prepare(
                new Founders.Plan(founders, groups, Math.min(size, 3), home.resolve("ca")));
        processes.addAll(nodes);
        ExampleProcess.startAll(nodes);
        assertThat(nodes.getFirst().executeOnce("admin " + adminPort)).startsWith("http://");
        return nodes.getFirst();
    }

    private static Path classesOfExamples() throws URISyntaxException {
        return Path.of(
                ServiceLedger.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /// Runs the command, without the jar of the examples.
    static String quorate(int exitCode, Object... arguments) throws Exception {
        return quorate(Map.of(), exitCode, arguments);
    }

    static String quorate(Map<String, String> environment, int exitCode, Object... arguments)
            throws Exception {
        String classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry -> !entry.contains("/examples/"))
                        .collect(Collectors.joining(File.pathSeparator));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                "dev.quorate.app.Main"));
        Stream.of(arguments).map(Object::toString).forEach(command::add);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}

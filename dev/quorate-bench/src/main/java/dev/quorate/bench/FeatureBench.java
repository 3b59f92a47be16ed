package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.client.QuorateClient;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate bench features`: finds the features that are far from their floors.
@Command(
        name = "quorate bench features",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description =
                "Times each feature through each of its interfaces, on a small and a large input,"
                        + " beside the least time that this machine needs for it. Three nodes share"
                        + " this process.")
public final class FeatureBench implements Callable<Integer> {
    private static final String CLI = "command line";
    private static final int ENTITY_BYTES = 1_500;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(names = "--rounds", description = "Rounds of all calls, of which the last one counts.")
    private int rounds = 4;

    @Option(names = "--millis", description = "For how long each call is repeated in a round.")
    private int millis = 400;

    @Option(names = "--entities", description = "Entities of 1,500 bytes in the large input.")
    private int entities = 40_000;

    private FeatureBench() {}

    /// Runs the benchmark.
    public static void main(String[] args) {
        Bench.run(new FeatureBench(), args);
    }

    /// Text that cannot be compressed much.
    static String text(int bytes) {
        byte[] noise = new byte[bytes * 3 / 4];
        ThreadLocalRandom.current().nextBytes(noise);
        return Base64.getEncoder().encodeToString(noise);
    }

    @Override
    public Integer call() throws Exception {
        if (rounds < 1 || millis < 1 || entities < 1) {
            throw new CommandFailure("--rounds, --millis and --entities must be at least 1.");
        }
        Path directory = Files.createTempDirectory("quorate-bench");
        List<FeatureNode> nodes = new ArrayList<>();
        try {
            FeatureTable table = new FeatureTable(directory, Duration.ofMillis(millis));
            nodes.addAll(found(directory));
            measure(table, nodes, directory);
            table.print(spec.commandLine().getOut());
            return 0;
        } finally {
            try (var threads = Executors.newCachedThreadPool()) {
                nodes.forEach(node -> threads.execute(node::close));
            }
            DurableFiles.deleteTree(directory);
        }
    }

    private static List<FeatureNode> found(Path directory) throws IOException {
        Path secret =
                Files.createFile(
                        directory.resolve("secret"),
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        Files.writeString(secret, UUID.randomUUID().toString() + UUID.randomUUID());
        FreePorts ports = new FreePorts(new Random());
        String[] links =
                Stream.generate(() -> "127.0.0.1:" + ports.any()).limit(3).toArray(String[]::new);
        return IntStream.range(0, links.length)
                .boxed()
                .gather(
                        Gatherers.mapConcurrent(
                                links.length,
                                i -> {
                                    Path home = directory.resolve("node-" + i);
                                    return FeatureNode.start(
                                            Quorate.builder(home)
                                                    .cluster("bench")
                                                    .secret(secret)
                                                    .founders(links)
                                                    .setting("links.listen", links[i]),
                                            home);
                                }))
                .toList();
    }

    private void measure(FeatureTable table, List<FeatureNode> nodes, Path directory)
            throws Exception {
        FeatureNode follower =
                nodes.stream().filter(one -> !leads(one.node())).findFirst().orElseThrow();
        FeatureNode leader =
                nodes.stream().filter(one -> leads(one.node())).findFirst().orElse(follower);
        try (QuorateClient client = QuorateClient.builder(leader.address()).connect();
                Socket port =
                        new Socket(
                                InetAddress.getLoopbackAddress(),
                                leader.listener().address().getPort())) {
            port.setTcpNoDelay(true);
            for (int round = 0; round < rounds; round++) {
                new FeatureCalls(table, follower, client, port).measure();
            }
            Operations operations =
                    new Operations(
                            table,
                            follower,
                            client,
                            directory,
                            FeatureTable.usOf(() ->
                                    run(
                                            List.of(
                                                    Path.of(
                                                                    System.getProperty("java.home"),
                                                                    "bin",
                                                                    "java")
                                                            .toString(),
                                                    "--version"))));
            operations.commands();
            operations.measure("1 MB", 1_000_000);
            fill(client, entities);
            long bytes = (long) entities * ENTITY_BYTES;
            operations.measure(bytes / 1_000_000 + " MB", bytes);
            operations.feed();
        }
    }

    private static boolean leads(Quorate node) {
        ClusterView.Group group = node.view().groupOf(new VShardId(0));
        return group != null && node.view().self().equals(group.leader());
    }

    private static void fill(QuorateClient client, int count) {
        IntStream.range(0, count)
                .mapToObj(i ->
                        client.entity("note", "n" + i)
                                .askAsync(new FeatureNode.Put(text(ENTITY_BYTES))))
                .gather(Gatherers.windowFixed(256))
                .forEach(some -> some.forEach(CompletableFuture::join));
    }

    private static void run(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = process.inputReader().readAllAsString();
        if (process.onExit().join().exitValue() != 0) {
            throw new CommandFailure(String.join(" ", command) + " has failed: " + output);
        }
    }

    /// What an operator does.
    ///
    /// @param jvmUs the start of a JVM that does nothing, which is a part of each floor
    private record Operations(
            FeatureTable table,
            FeatureNode node,
            QuorateClient client,
            Path directory,
            double jvmUs) {
        private static void quorate(Path home, String... words) throws IOException {
            List<String> command = QuorateBuild.CURRENT.command(words);
            command.addAll(List.of("--dir", home.toString()));
            run(command);
        }

        void commands() throws Exception {
            table.repeat(
                    "status", CLI, "3 nodes", jvmUs, () -> quorate(node.directory(), "status"));
            for (int bytes : List.of(90, 200_000)) {
                table.repeat(
                        "read",
                        CLI,
                        bytes + " bytes",
                        jvmUs,
                        () -> quorate(node.directory(), "entity", "note", "of" + bytes));
            }
            table.repeat(
                    "lock and unlock",
                    CLI,
                    "1 locks",
                    jvmUs,
                    () ->
                            run(
                                    QuorateBuild.CURRENT.command(
                                            "lock",
                                            "--server",
                                            node.address(),
                                            "job",
                                            "--",
                                            "true")));
        }

        void measure(String input, long bytes) throws Exception {
            String backups = directory.resolve("backups of " + input).toString();
            double copyUs = jvmUs + table.floorUs(1, 0, bytes);
            table.once(
                    "backup",
                    CLI,
                    input,
                    copyUs,
                    () -> quorate(node.directory(), "backup", backups));
            Path single = directory.resolve("single of " + input);
            alone(
                    single,
                    "nothing",
                    () ->
                            table.once(
                                    "restore",
                                    CLI,
                                    input,
                                    copyUs,
                                    () -> quorate(single, "restore", backups, "--yes")));
            alone(single, input, () -> {});
            check(input, bytes);
            double moveUs = jvmUs + table.floorUs(4, 0, 3 * bytes);
            table.once(
                    "move all vShards",
                    CLI,
                    input,
                    moveUs,
                    () -> quorate(node.directory(), "rebalance", "spread", "--wait"));
            quorate(node.directory(), "rebalance", "compact", "--wait");
        }

        /// Times the start of a node in its own process, and runs some work on it.
        private void alone(Path home, String input, FeatureTable.Use work) throws Exception {
            ProcessBuilder builder =
                    new ProcessBuilder(
                                    QuorateBuild.CURRENT.java(
                                            FeatureNode.class, List.of(home.toString())))
                            .redirectError(ProcessBuilder.Redirect.DISCARD);
            Process process = builder.start();
            try {
                table.once(
                        "start of a node",
                        "node",
                        input,
                        jvmUs,
                        () -> {
                            if (process.inputReader()
                                    .lines()
                                    .noneMatch(FeatureNode.SERVING::equals)) {
                                throw new CommandFailure(
                                        "The node in " + home + " has not started.");
                            }
                        });
                work.run();
            } finally {
                process.getOutputStream().close();
                var _ = process.onExit().join();
            }
        }

        private void check(String input, long bytes) throws Exception {
            FeatureTable.Use read = () -> client.entity("note", "of90").ask(new FeatureNode.Get());
            ReplicaChecks checks = node.node().checks();
            table.once(
                    "replica check",
                    "node",
                    input,
                    table.floorUs(2, 0, 3 * bytes),
                    () -> checks.await(checks.requestAll(), Duration.ofHours(1)));
            List<GroupId> groups = checks.requestAll();
            table.repeat("read during a check", "client", input, table.floorUs(0, 2, 0), read);
            var _ = checks.await(groups, Duration.ofHours(1));
        }

        /// From the first write until the feed has delivered all.
        void feed() throws Exception {
            quorate(
                    node.directory(),
                    "backup",
                    directory.resolve("archive").toString(),
                    "--continuous");
            ChangeFeed feed = client.changes(FeedFilter.entities("note"));
            for (int count : List.of(1, 5_000)) {
                String first = feed.read(ChangeFeed.NOW, Duration.ZERO).position();
                table.once(
                        "the feed has a write",
                        "client",
                        count + " writes",
                        table.floorUs(2, 2, 4L * count * ENTITY_BYTES),
                        () -> {
                            fill(client, count);
                            String position = first;
                            for (int seen = 0; seen < count; ) {
                                FeedPage page = feed.read(position, Duration.ofSeconds(30));
                                seen +=
                                        page.transactions().stream()
                                                .mapToInt(one -> one.changes().size())
                                                .sum();
                                position = page.position();
                            }
                        });
            }
        }
    }
}

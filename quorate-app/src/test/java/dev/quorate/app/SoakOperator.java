package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs the commands of the soak's operator. A command may fail while faults last.
final class SoakOperator {
    static final int GROUPS = 3;
    private static final int SPLITS_MAX = 3;
    private static final String BUCKET = "s3://" + LocalS3.BUCKET + "/soak";

    final AtomicInteger moves = new AtomicInteger();
    final AtomicInteger splits = new AtomicInteger();
    final AtomicInteger backups = new AtomicInteger();
    private final List<SoakNode> nodes;
    private final Path directory;
    private final String key;
    private final Random random;
    private final Map<Integer, Integer> owners = new HashMap<>();
    private volatile boolean hasArchive;

    SoakOperator(List<SoakNode> nodes, Path directory, long seed) throws IOException {
        this.nodes = nodes;
        this.directory = directory;
        random = new Random(seed);
        key = writeSecret("backup.key").toString();
        writeSecret("secret");
    }

    private Path writeSecret(String name) throws IOException {
        byte[] secret = new byte[32];
        random.nextBytes(secret);
        return Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), HexFormat.of().formatHex(secret)),
                PosixFilePermissions.fromString("rw-------"));
    }

    /// Lets an earlier release write the nodes' directories.
    void foundWith(ReleasedProgram release) throws IOException {
        Path prepared = directory.resolve("prepared");
        List<String> init =
                new ArrayList<>(
                        List.of(
                                "init",
                                "--dir",
                                prepared.toString(),
                                "--groups",
                                Integer.toString(GROUPS),
                                "--replication-factor",
                                "3"));
        nodes.forEach(node ->
                init.addAll(
                        List.of(
                                "--node",
                                String.join(
                                        ",",
                                        node.at(7400),
                                        node.at(SoakNode.CLUSTER_PORT),
                                        node.at(SoakNode.ADMIN_PORT)))));
        release.run(init);
        for (SoakNode node : nodes) {
            node.release = release;
            MachineNetwork.run(
                    List.of(
                            "cp",
                            "-aT",
                            prepared.resolve("node-" + node.number).toString(),
                            node.home.toString()),
                    "");
        }
    }

    void startArchive() {
        anyNode().run("backup", BUCKET, "--continuous", "--key-file", key).expect(0);
        hasArchive = true;
    }

    /// Moves a vShard that is under load.
    void move() {
        int vshard =
                KeySlot.vshardOf(
                                SoakRun.TAGS
                                        .get(random.nextInt(SoakRun.TAGS.size()))
                                        .getBytes(StandardCharsets.UTF_8))
                        .value();
        int from = owners.getOrDefault(vshard, 1 + vshard % GROUPS);
        int to = 1 + (from + random.nextInt(GROUPS - 1)) % GROUPS;
        if (attempt(
                moves,
                "groups",
                "move",
                Integer.toString(vshard),
                "--to",
                Integer.toString(to),
                "--wait",
                "--timeout",
                "30s")) {
            owners.put(vshard, to);
        }
    }

    void split() {
        if (splits.get() < SPLITS_MAX) {
            attempt(splits, "groups", "split", Integer.toString(1 + random.nextInt(GROUPS)));
        }
    }

    void backUp() {
        if (hasArchive) {
            attempt(backups, "backup", BUCKET, "--key-file", key);
        } else {
            attempt(backups, "backup", directory.resolve("backups").toString());
        }
    }

    private boolean attempt(AtomicInteger successes, String... command) {
        Fleet.Ran ran = anyNode().run(command);
        if (ran.exitCode() == 0) {
            successes.incrementAndGet();
        } else {
            SoakRun.print(command[0] + " " + command[1] + " has failed: " + ran.errors().strip());
        }
        return ran.exitCode() == 0;
    }

    /// Waits until the node has its replicas, and no group counts a wiped node as a voter.
    static void awaitWhole(SoakNode node) {
        await("five active nodes")
                .atMost(SoakRun.LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() ->
                        assertThat(
                                        node.run("nodes")
                                                .expect(0)
                                                .lines()
                                                .filter(line -> line.contains(":7400")))
                                .hasSize(SoakRun.NODES)
                                .allMatch(line -> line.contains("active")));
    }

    void awaitOutput(String expected, String... command) {
        await().atMost(SoakRun.LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(
                        () -> assertThat(anyNode().run(command).expect(0)).contains(expected));
    }

    void compareReplicas() {
        SoakRun.print(anyNode().run("check").expect(0));
        // the clean check would hide an earlier mismatch
        nodes.forEach(node ->
                assertThat(node.file("log"))
                        .content()
                        .doesNotContainPattern("replicas of g\\d+ differ"));
    }

    /// Destroys the cluster, and restores its archive into a new one.
    void restore() throws IOException, InterruptedException {
        SoakRun.print(anyNode().run("backup", BUCKET, "--stop").expect(0));
        for (SoakNode node : nodes) {
            node.end("KILL");
            node.wipe();
        }
        startAll();
        SoakRun.print(
                anyNode().run("restore", BUCKET, "--at", "latest", "--key-file", key).expect(0));
    }

    void startAll() throws IOException {
        for (SoakNode node : nodes) {
            node.launch();
        }
        nodes.forEach(SoakNode::awaitReady);
    }

    SoakNode anyNode() {
        return nodes.get(random.nextInt(nodes.size()));
    }
}

package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;

/// Runs the commands of the soak's operator. A command may fail while faults last.
final class SoakOperator {
    private static final String BUCKET = "s3://" + LocalS3.BUCKET + "/soak";

    final AtomicInteger backups = new AtomicInteger();
    private final List<SoakNode> nodes;
    private final Path directory;
    private final String key;
    private final Random random;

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
                                Integer.toString(SoakPlacement.GROUPS),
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

    void backUp() {
        if (hasArchive) {
            attempt(backups, "backup", BUCKET, "--key-file", key);
        } else {
            attempt(backups, "backup", directory.resolve("backups").toString());
        }
    }

    /// Runs a command on any node, and counts its success.
    boolean attempt(AtomicInteger successes, String... command) {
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

    /// Compares the replicas of a cluster.
    static void compareReplicas(List<SoakNode> cluster) {
        SoakRun.print(cluster.getFirst().run("check").expect(0));
        // the clean check would hide an earlier mismatch
        cluster.forEach(node ->
                assertThat(node.file("log"))
                        .content()
                        .doesNotContainPattern("replicas of g\\d+ differ"));
    }

    /// Starts a second cluster, which follows the archive.
    void startStandby(SoakNode standby) throws IOException {
        standby.hasShop = true;
        standby.launch();
        standby.awaitReady();
        standby.run("standby", "follow", BUCKET, "--key-file", key).expect(0);
    }

    /// Closes the cluster, and opens its standby, which must have followed through all faults.
    void handOver(SoakNode standby) {
        SoakRun.print(standby.run("standby", "status").expect(0));
        SoakRun.print(anyNode().run("standby", "hand-over", "--yes").expect(0));
        SoakRun.print(standby.run("standby", "promote", "--yes").expect(0));
    }

    /// Destroys the closed cluster, and restores its archive into a new one.
    void restore() throws IOException, InterruptedException {

        for (SoakNode node : nodes) {
            node.end("KILL");
            node.wipe();
        }
        startAll();
        SoakRun.print(anyNode().run("restore", BUCKET, "--key-file", key).expect(0));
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

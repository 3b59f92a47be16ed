package dev.quorate.app.recorded;

import static dev.quorate.app.recorded.AdminSession.await;
import static dev.quorate.app.recorded.ReleaseRecorder.address;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.app.ReleasedProgram;
import dev.quorate.app.RunningNode;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/// One part of a release's recording, whose nodes run in this JVM with the current build.
final class UnpackedRecording implements AutoCloseable {
    /// The recorded releases, with their cluster versions.
    enum Recording {
        FIRST("2184bf9", 1),
        SECOND("24ff7e1", 3),
        THIRD("acc500d9", 4),
        V0_2("9b7c3332", 5),
        V0_3("07d06c34", 6),
        V0_4("807f8c23", 7);

        final String archive;
        final int version;

        Recording(String commit, int version) {
            archive = commit + ".tar.xz";
            this.version = version;
        }

        /// The names of its [RecordedProgram]s, as in `tools/record.sh`.
        Stream<String> programs() {
            return Stream.of("Services:2", "Tables:4", "Entities:5", "Outbox:6", "Queues:7")
                    .map(program -> program.split(":", 2))
                    .filter(program -> Integer.parseInt(program[1]) <= version)
                    .map(program -> program[0]);
        }
    }

    private final Deque<AutoCloseable> running = new ArrayDeque<>();
    private final FreePorts ports = new FreePorts(new Random());
    private final Path home;
    private final List<AdminSession> admins = new ArrayList<>();
    private int plainPort;

    /// Unpacks some directories of an archive.
    UnpackedRecording(Path home, String archive, String... members) throws Exception {
        this.home = home;
        Path file = Path.of("src/test/resources/released", archive).toAbsolutePath();
        List<String> command = new ArrayList<>(List.of("tar", "xf", file.toString()));
        command.addAll(List.of(members));
        Process tar = new ProcessBuilder(command).directory(home.toFile()).inheritIO().start();
        assertThat(tar.waitFor()).as("exit code of %s", command).isZero();
    }

    /// The admin interface of the first node.
    AdminSession admin() {
        return admins.getFirst();
    }

    /// Starts all nodes of a store on free ports, and waits for their upgrade.
    void startStore(String part, int count) throws Exception {
        for (Path directory : configureStore(part, count)) {
            running.push(RunningNode.start(directory));
        }
        awaitUpgrade();
    }

    /// Starts all nodes of a store with 0.4.0, and then the first one with the current build.
    ///
    /// @param version the one that 0.4.0 keeps, in the manual mode
    void startBesideLatestRelease(String part, int count, int version) throws Exception {
        List<Path> directories = configureStore(part, count);
        for (Path directory : directories) {
            ProcessHandle node = ReleasedProgram.latest().start(directory).current().orElseThrow();
            running.push(() -> NodeProcess.stop(node, Duration.ofMinutes(1)));
        }
        awaitStore();
        assertThat(admin().field("/v1/upgrade", "version")).isEqualTo(Integer.toString(version));

        running.pop().close();
        running.push(RunningNode.start(directories.getLast()));
    }

    /// Returns the directories of the nodes, the first one last.
    private List<Path> configureStore(String part, int count) throws IOException {
        List<Path> directories = new ArrayList<>();
        List<String> links = Stream.generate(() -> address(ports.any())).limit(count).toList();
        for (int n = count; n >= 1; n--) {
            Path directory = home.resolve(part).resolve("node-" + n);
            admins.addFirst(new AdminSession(directory, ports.any()));
            plainPort = ports.any();
            Files.writeString(
                    directory.resolve(QuorateConfig.FILE),
                    """
                    admin.listen = "%s"
                    journal.segment = "8MiB"
                    links.listen = "%s"
                    links.moved-from = "any"
                    links.seeds = "%s"
                    redis.listen = "%s"
                    redis.plain = "%s"
                    """
                            .formatted(
                                    address(admin().port()),
                                    links.get(n - 1),
                                    String.join(", ", links),
                                    address(ports.any()),
                                    address(plainPort)));
            directories.add(directory);
        }
        return directories;
    }

    /// Starts an application with an admin interface, and waits for its upgrade.
    Quorate startProgram(RecordedProgram program, Path directory) throws Exception {
        Quorate node = program.start(directory);
        running.push(node);
        admins.add(new AdminSession(directory, ports.any()));
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), admin().port());
        running.push(NodeAdmin.start(node, directory, address));
        awaitUpgrade();
        await("the node is ready", () -> node.awaitReady(Duration.ofSeconds(1)));
        return node;
    }

    /// In the manual mode, a cluster rises by itself only to the first version that serves clients.
    private void awaitUpgrade() throws Exception {
        for (AdminSession node : admins) {
            await(
                    node + " has upgraded",
                    () -> {
                        int version = Integer.parseInt(node.field("/v1/upgrade", "version"));
                        return version >= (isManual() ? ClusterVersion.V7 : ClusterVersion.LATEST);
                    });
        }
    }

    boolean isManual() throws IOException, InterruptedException {
        return admin().field("/v1/upgrade", "finalizes").equals("manual");
    }

    /// Waits for the end of the moves that the release has begun, none of which may be abandoned.
    void awaitMoves() throws Exception {
        await("the moves have ended", () -> admin().moves() == 0);
        assertThat(admin().get("/v1/vshards").replaceAll("\\s", ""))
                .contains("\"groups\":[" + "2,".repeat(ReleaseRecorder.MOVED));
    }

    int plainPort() {
        return plainPort;
    }

    StoreSession connect() throws IOException {
        return new StoreSession(plainPort);
    }

    /// Waits until all groups of the store reply.
    void awaitStore() throws Exception {
        await(
                "the store replies",
                () -> {
                    try (StoreSession store = connect()) {
                        return store.call("dbsize").startsWith(":");
                    }
                });
    }

    /// Compares the store with the recorded contents of a backup or an archive.
    void assertRestored(Recording release, String file) throws Exception {
        // backups contain users from cluster version 4 on
        assertReplies(
                Files.readAllLines(home.resolve(file)).stream()
                        .filter(line -> release.version >= 4 || !line.startsWith("acl users"))
                        .toList());
    }

    /// Repeats the reads in lines of [RecordedStore#contents], and compares their replies.
    void assertReplies(List<String> expected) throws Exception {
        awaitStore();
        List<String> actual = new ArrayList<>();
        try (StoreSession store = connect()) {
            for (String line : expected) {
                String commands = line.substring(0, line.indexOf(RecordedStore.ARROW));
                actual.add(commands + RecordedStore.ARROW + RecordedStore.replies(store, commands));
            }
        }
        assertThat(actual).hasSizeGreaterThan(50).containsExactlyElementsOf(expected);
    }

    @Override
    public void close() throws IOException {
        try {
            while (!running.isEmpty()) {
                running.pop().close();
            }
        } catch (Exception failure) {
            throw new IOException("a node has failed to close", failure);
        }
    }
}

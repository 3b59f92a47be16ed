package dev.quorate.app;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevClusterDirectory;
import dev.quorate.app.cluster.DevLayout;
import dev.quorate.app.cluster.DevOptions;
import dev.quorate.app.cluster.EngineKind;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/// Runs a small cluster once when Quorate is built, and records the classes that Java loads in a
/// cache that halves the start time of a node (docs/adr/0059).
///
/// The cache is optional, so a failure is printed and does not stop the build.
public final class ClassCacheBuilder {
    private static final Duration READY = Duration.ofMinutes(2);
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    // the recording node writes the cache when it ends
    private static final Duration END = Duration.ofMinutes(3);
    private static final int GROUPS = 4;
    private static final int REQUESTS = 500;

    private ClassCacheBuilder() {}

    /// Creates the cache, unless a usable one exists.
    public static void main(String[] args) {
        NodeLog.forCommands();
        Path cache = JavaCommand.cache();
        try {
            if (!JavaCommand.isUsable(cache)) {
                Files.deleteIfExists(cache);
                record(cache.resolveSibling("rehearsal"), cache);
            }
        } catch (IOException | RuntimeException e) {
            System.err.println(
                    "quorate: the cache for fast starts was not created, nodes will start slowly: "
                            + e);
        }
    }

    private static void record(Path directory, Path cache) throws IOException {
        Files.createDirectories(directory);
        DevOptions options =
                new DevOptions(directory, 3, GROUPS, 0, 0, EngineKind.ROCKSDB, Map.of());
        List<DevLayout.Node> nodes = DevClusterDirectory.open(options, true).nodes();
        Path fresh = directory.resolve("fresh.aot");
        List<NodeProcess> processes = new ArrayList<>();
        try {
            processes.add(
                    NodeProcess.startRecording(directory.resolve(nodes.getFirst().dir()), fresh));
            for (DevLayout.Node peer : nodes.subList(1, nodes.size())) {
                processes.add(NodeProcess.start(directory.resolve(peer.dir())));
            }
            for (int i = 0; i < nodes.size(); i++) {
                awaitReady(nodes.get(i), processes.get(i));
                use(nodes.get(i));
            }
        } finally {
            for (NodeProcess process : processes) {
                process.current().ifPresent(left -> NodeProcess.stop(left, END));
            }
        }
        DurableFiles.rename(fresh, cache);
    }

    private static void awaitReady(DevLayout.Node node, NodeProcess process) {
        long deadline = System.nanoTime() + READY.toNanos();
        try (AdminClient client = new AdminClient(ANSWER)) {
            while (!isReady(client, node)) {
                if (!process.alive() || System.nanoTime() - deadline > 0) {
                    throw new CommandFailure("the node was not ready: " + process.lastOutput());
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    private static boolean isReady(AdminClient client, DevLayout.Node node) {
        try {
            return client.call(new AdminEndpoint(node.admin(), null), AdminApi.STATUS).ready();
        } catch (IOException notYet) {
            return false;
        }
    }

    /// Writes and reads keys. Some answers are redirections, so that their code is recorded, too.
    private static void use(DevLayout.Node node) throws IOException {
        StringBuilder requests = new StringBuilder();
        for (int i = 0; i < REQUESTS; i++) {
            requests.append("SET key:%d value\r\nGET key:%d\r\n".formatted(i, i));
        }
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.redisPort());
                BufferedReader answers =
                        new BufferedReader(
                                new InputStreamReader(
                                        socket.getInputStream(), StandardCharsets.US_ASCII))) {
            socket.setSoTimeout((int) READY.toMillis());
            socket.getOutputStream()
                    .write((requests + "QUIT\r\n").getBytes(StandardCharsets.US_ASCII));
            while (answers.readLine() != null) {
                // the content of the answers does not matter
            }
        }
    }
}

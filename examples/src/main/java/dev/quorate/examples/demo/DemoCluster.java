package dev.quorate.examples.demo;

import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three nodes on loopback in a temporary directory: node 1 in this process, the others in child
/// processes. A shutdown hook may close it at any time.
final class DemoCluster {
    static final int NODES = 3;
    static final int GROUPS = 4;

    private static final String HOST = "127.0.0.1";

    /// Small files, no elections because of a busy CPU, and no long handover at the end.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "journal.segment",
                    "8MiB",
                    "raft.election-timeout",
                    "1500ms",
                    "limits.drain",
                    "100ms");

    private final List<Process> children = new ArrayList<>();
    private @Nullable Path directory;
    private @Nullable Quorate first;
    private boolean isClosed;

    /// Starts the nodes, and redirects the standard error of this process to the log of node 1.
    ///
    /// @param keptLogs the directory of the logs; null for the temporary one
    /// @return node 1, which may not be ready yet
    synchronized Quorate start(@Nullable Path keptLogs) throws IOException {
        if (isClosed) {
            throw new IllegalStateException("the demo has been stopped");
        }
        Path root = Files.createTempDirectory("quorate-demo-");
        directory = root;
        Path logs = keptLogs == null ? root : Files.createDirectories(keptLogs);
        System.setErr(new PrintStream(logs.resolve("node-1.log").toFile(), StandardCharsets.UTF_8));
        List<Founders.Founder> founders = new ArrayList<>();
        for (int port : freePorts()) {
            founders.add(
                    new Founders.Founder(
                            root.resolve("node-" + (founders.size() + 1)),
                            HOST + ":" + port,
                            "",
                            "",
                            SETTINGS));
        }
        Founders.prepare(new Founders.Plan(founders, GROUPS, NODES, root.resolve("ca")));
        for (int node = 2; node <= NODES; node++) {
            children.add(
                    spawn(root.resolve("node-" + node), logs.resolve("node-" + node + ".log")));
        }
        Quorate started = DemoNode.start(root.resolve("node-1"));
        first = started;
        return started;
    }

    /// The sockets are open together, so their ports differ.
    private static List<Integer> freePorts() throws IOException {
        InetAddress loopback = InetAddress.ofLiteral(HOST);
        try (DatagramSocket one = new DatagramSocket(0, loopback);
                DatagramSocket two = new DatagramSocket(0, loopback);
                DatagramSocket three = new DatagramSocket(0, loopback)) {
            return List.of(one.getLocalPort(), two.getLocalPort(), three.getLocalPort());
        }
    }

    private static Process spawn(Path node, Path log) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:-UsePerfData",
                        "--enable-native-access=ALL-UNNAMED",
                        "-Djava.io.tmpdir=" + node.getParent(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        DemoNode.class.getName(),
                        node.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /// Ends node 2 or 3 with SIGKILL, and returns its process id.
    synchronized long kill(int node) {
        return children.get(node - 2).destroyForcibly().onExit().join().pid();
    }

    synchronized boolean isClosed() {
        return isClosed;
    }

    /// Stops the nodes and removes the directory.
    synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            for (int i = 0; i < children.size(); i++) {
                var _ = kill(i + 2);
            }
            if (first != null) {
                first.close();
            }
        } finally {
            if (directory != null) {
                delete(directory);
            }
        }
    }

    private static void delete(Path root) {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot remove " + root, failure);
        }
    }
}

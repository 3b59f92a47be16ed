package dev.quorate.sim;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.node.Founders;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Three real nodes in this JVM, with files and TLS links on loopback, which a test can stop and
/// start again. For entities, services and state machines. Not thread-safe; its nodes are.
///
/// ```java
/// try (TestCluster cluster = TestCluster.start(directory, Entities.of(COUNTER))) {
///     cluster.node(1).entity(COUNTER, "a").ask(new Add(1));
///     cluster.stop(1);
///     assertEquals(2, cluster.node(2).entity(COUNTER, "a").ask(new Add(1)));
///     cluster.restart(1);
/// }
/// ```
public final class TestCluster implements AutoCloseable {
    private static final int NODES = 3;
    private static final int GROUPS = 4;
    private static final Duration READY = Duration.ofMinutes(2);

    /// Below the ports of outgoing connections, so that a stopped node finds its port still free.
    private static final int FIRST_PORT = 20_000;

    private static final int PORTS = 12_000;

    private final Path directory;
    private final Map<Integer, StateMachineFactory> programs = new TreeMap<>();
    private final Map<Integer, Quorate> running = new TreeMap<>();

    private TestCluster(Path directory) {
        this.directory = directory;
    }

    /// Founds a cluster with four groups and small journal files in an empty directory, or starts
    /// the one that is there. Returns when all nodes are ready.
    public static TestCluster start(Path directory, StateMachineFactory machines) {
        return start(directory, GROUPS, Map.of("journal.segment", "16MiB"), _ -> machines);
    }

    /// Founds or starts a cluster, with further options.
    ///
    /// @param settings for the `quorate.toml` of each new node
    /// @param machines gives the factory of node 1, 2 or 3
    public static TestCluster start(
            Path directory,
            int groups,
            Map<String, String> settings,
            IntFunction<StateMachineFactory> machines) {
        TestCluster cluster = new TestCluster(directory);
        try {
            if (!Files.exists(cluster.directory(1))) {
                cluster.found(groups, settings);
            }
            IntStream.rangeClosed(1, NODES)
                    .forEach(node -> cluster.launch(node, machines.apply(node)));
            cluster.awaitReady();
            return cluster;
        } catch (RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
    }

    private void found(int groups, Map<String, String> settings) {
        int[] ports =
                new SecureRandom()
                        .ints(PORTS, FIRST_PORT, FIRST_PORT + PORTS)
                        .distinct()
                        .filter(TestCluster::isFree)
                        .limit(NODES)
                        .toArray();
        if (ports.length < NODES) {
            throw new IllegalStateException("there are no free ports on 127.0.0.1");
        }
        List<Founders.Founder> founders =
                IntStream.range(0, NODES)
                        .mapToObj(i ->
                                new Founders.Founder(
                                        directory(i + 1),
                                        "127.0.0.1:" + ports[i],
                                        "",
                                        "",
                                        settings))
                        .toList();
        try {
            Founders.prepare(new Founders.Plan(founders, groups, NODES, directory.resolve("ca")));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static boolean isFree(int port) {
        try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                var _ = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void launch(int node, StateMachineFactory machines) {
        programs.put(node, machines);
        running.put(node, Quorate.start(QuorateConfig.load(directory(node)), machines));
    }

    /// A node becomes ready only together with another one.
    private void awaitReady() {
        running.forEach((number, node) -> {
            for (long waited = 0;
                    running.size() > 1 && !node.awaitReady(Duration.ofSeconds(1));
                    waited++) {
                // a program that is too old for the cluster never becomes ready
                String trouble =
                        node.status().parts().stream()
                                .filter(part -> part.name().equals("services"))
                                .map(NodeStatus.Part::trouble)
                                .collect(Collectors.joining());
                if (!trouble.isEmpty() || waited == READY.toSeconds()) {
                    throw new IllegalStateException(
                            "node "
                                    + number
                                    + " is not ready: "
                                    + (trouble.isEmpty() ? node.lifecycle().describe() : trouble));
                }
            }
        });
    }

    /// Node 1, 2 or 3, until it is stopped.
    public Quorate node(int number) {
        Quorate node = running.get(checked(number));
        if (node == null) {
            throw new IllegalStateException("node " + number + " is stopped: restart it first");
        }
        return node;
    }

    /// The directory of a node.
    public Path directory(int number) {
        return directory.resolve("node-" + checked(number));
    }

    private static int checked(int number) {
        if (number < 1 || number > NODES) {
            throw new IllegalArgumentException("the nodes are 1, 2 and 3, not " + number);
        }
        return number;
    }

    /// Closes a node, unless it is stopped.
    public void stop(int number) {
        Optional.ofNullable(running.remove(checked(number))).ifPresent(Quorate::close);
    }

    /// Stops a node if it runs, and starts it. Waits until it is ready, unless it is the only one.
    public void restart(int number) {
        restart(number, Objects.requireNonNull(programs.get(checked(number))));
    }

    /// Restarts a node with another version of the program.
    public void restart(int number, StateMachineFactory machines) {
        stop(number);
        launch(number, machines);
        awaitReady();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}

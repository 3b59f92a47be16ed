package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.node.Founders;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import redis.clients.jedis.RedisClusterClient;

/// A cluster of node processes, usually three, which tests start, kill and configure individually.
final class Fleet implements AutoCloseable {
    static final int NODES = 3;
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    private final FreePorts ports = new FreePorts(new Random());
    private final List<ReadyFile.Node> nodes = new ArrayList<>();
    private final Map<Integer, NodeProcess> running = new TreeMap<>();

    /// Creates a cluster without starting it.
    ///
    /// @param settings of each node, by key of `quorate.toml`
    Fleet(Path directory, int groups, Map<String, String> settings) throws IOException {
        this(directory, NODES, NODES, groups, settings);
    }

    /// Creates a cluster of another size.
    ///
    /// @param replicas of each group
    Fleet(Path directory, int count, int replicas, int groups, Map<String, String> settings)
            throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            Path home = directory.resolve("n" + i);
            String redis = "127.0.0.1:" + ports.any();
            String admin = "127.0.0.1:" + ports.any();
            founders.add(
                    new Founders.Founder(home, "127.0.0.1:" + ports.any(), redis, admin, settings));
            nodes.add(new ReadyFile.Node(i, 0, redis, "", "http://" + admin, home.toString()));
        }
        Founders.prepare(new Founders.Plan(founders, groups, replicas, directory.resolve("ca")));
    }

    /// Has a released program create a cluster of three nodes.
    ///
    /// @param options of its command `init`
    Fleet(Path directory, ReleasedProgram founder, String... options) throws IOException {
        this(directory, NODES, founder, options);
    }

    /// Has a released program create a cluster with any number of nodes.
    Fleet(Path directory, int count, ReleasedProgram founder, String... options)
            throws IOException {
        List<String> command = new ArrayList<>(List.of("init", "--dir", directory.toString()));
        command.addAll(List.of(options));
        for (int i = 1; i <= count; i++) {
            String redis = "127.0.0.1:" + ports.any();
            String admin = "127.0.0.1:" + ports.any();
            command.addAll(
                    List.of("--node", "127.0.0.1:" + ports.any() + "," + redis + "," + admin));
            String home = directory.resolve("node-" + i).toString();
            nodes.add(new ReadyFile.Node(i, 0, redis, "", "http://" + admin, home));
        }
        founder.run(command);
    }

    /// Gives a node a port for clients without cluster support, from its next start on.
    ///
    /// @return its address
    String addPlainPort(int i) throws IOException {
        String address = "127.0.0.1:" + ports.any();
        Path file = home(i).resolve(QuorateConfig.FILE);
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("[redis]\n", "[redis]\nplain = \"" + address + "\"\n"));
        return address;
    }

    /// The end of a command.
    record Ran(int exitCode, String out, String errors) {
        /// The output, if the exit code is this one.
        String expect(int expected) {
            assertThat(exitCode).as("%s%s", out, errors).isEqualTo(expected);
            return out;
        }
    }

    /// Runs a command of `quorate` against a node.
    Ran run(int i, String... arguments) {
        return run(home(i), arguments);
    }

    static Ran run(Path home, String... arguments) {
        String[] all =
                Stream.concat(Stream.of(arguments), Stream.of("--dir", home.toString()))
                        .toArray(String[]::new);
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        int exitCode =
                Main.commandLine(all)
                        .setOut(new PrintWriter(out))
                        .setErr(new PrintWriter(errors))
                        .execute(all);
        return new Ran(exitCode, out.toString(), errors.toString());
    }

    void startAll() throws IOException {
        for (int i = 1; i <= nodes.size(); i++) {
            launch(i);
        }
        for (int i = 1; i <= nodes.size(); i++) {
            awaitReady(i);
        }
    }

    /// Starts a node and does not wait for it.
    void launch(int i) throws IOException {
        running.put(i, NodeProcess.start(home(i)));
    }

    /// Starts a node with a released program and does not wait for it.
    void launch(int i, ReleasedProgram program) throws IOException {
        running.put(i, program.start(home(i)));
    }

    void start(int i) throws IOException {
        launch(i);
        awaitReady(i);
    }

    void awaitReady(int i) {
        try {
            Clusters.awaitReady(node(i));
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(
                    "node %d %s:%n%s"
                            .formatted(i, isAlive(i) ? "is not ready" : "has ended", lastOutput(i)),
                    late);
        }
    }

    /// `kill -9`.
    void kill(int i) {
        Clusters.kill(pid(i));
    }

    /// SIGTERM, then waits until the node has ended.
    void stop(int i) {
        process(i).current().ifPresent(node -> NodeProcess.stop(node, Duration.ofMinutes(1)));
    }

    /// `kill -9` for all nodes, then waits until they have ended.
    void killAll() {
        running.values()
                .forEach(process -> process.current().ifPresent(ProcessHandle::destroyForcibly));
        for (int i = 1; i <= nodes.size(); i++) {
            assertThat(endsWithin(i, Duration.ofMinutes(1)))
                    .as("node " + i + " has ended")
                    .isTrue();
        }
    }

    /// Waits until a node's process has ended, at most for a time limit.
    boolean endsWithin(int i, Duration limit) {
        return process(i).endsWithin(limit);
    }

    boolean isAlive(int i) {
        return process(i).alive();
    }

    long pid(int i) {
        return process(i).pid();
    }

    String lastOutput(int i) {
        return process(i).lastOutput();
    }

    Path home(int i) {
        return Path.of(node(i).dir());
    }

    NodeReport report(int i) throws IOException {
        return Clusters.report(node(i));
    }

    /// Addresses and directories of the nodes.
    ReadyFile ready() {
        return new ReadyFile("", "", nodes);
    }

    RedisClusterClient jedis() {
        return Clusters.failFastJedis(ready());
    }

    /// @param timeout of each request
    RedisClusterClient jedis(Duration timeout) {
        return Clusters.failFastJedis(ready(), timeout);
    }

    /// A client that sends each command once, for recorded histories.
    RedisClusterClient singleAttemptJedis(Duration timeout) {
        return Clusters.singleAttemptJedis(ready(), timeout);
    }

    /// Makes a node the leader of a group.
    void lead(int i, int group) {
        await("node " + i + " leads group " + group)
                .atMost(Clusters.READY)
                .ignoreExceptions()
                .until(() -> {
                    Long leader = leader(i, group);
                    if (leader != null && leader != i) {
                        try (AdminClient client = new AdminClient(ANSWER_TIMEOUT)) {
                            String admin = node((int) leader.longValue()).admin();
                            client.transfer(new AdminEndpoint(admin, null), group, (long) i);
                        }
                    }
                    return leader != null && leader == i;
                });
    }

    /// Whether a node reports that it leads a group; false if it does not answer.
    boolean leads(int i, int group) {
        try {
            return Long.valueOf(i).equals(leader(i, group));
        } catch (IOException unreachable) {
            return false;
        }
    }

    /// A node's address for clients.
    String redis(int i) {
        return node(i).redis();
    }

    private Long leader(int seenBy, int group) throws IOException {
        return group(seenBy, group).leader();
    }

    /// A group as one of its nodes sees it.
    NodeReport.Group group(int seenBy, int group) throws IOException {
        return report(seenBy).groups().stream()
                .filter(candidate -> candidate.id() == group)
                .findFirst()
                .orElseThrow();
    }

    private ReadyFile.Node node(int i) {
        return nodes.get(i - 1);
    }

    private NodeProcess process(int i) {
        NodeProcess process = running.get(i);
        if (process == null) {
            throw new IllegalStateException("node " + i + " was never started");
        }
        return process;
    }

    @Override
    public void close() {
        running.values()
                .forEach(process ->
                        process.current()
                                .ifPresent(handle ->
                                        NodeProcess.stop(handle, Duration.ofSeconds(10))));
    }
}

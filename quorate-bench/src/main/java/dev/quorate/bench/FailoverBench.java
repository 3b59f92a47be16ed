package dev.quorate.bench;

import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminClient;
import dev.quorate.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.admin.http.NodeReport;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.PidFile;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench failover`: measures for how long clients cannot write when a node ends.
@Command(
        name = "quorate bench failover",
        mixinStandardHelpOptions = true,
        description =
                "Measures for how long the groups of a cluster of three nodes accept no writes when"
                        + " a node is killed, and when it is stopped. Each group has one client.")
public final class FailoverBench extends ClusterBench {
    /// Time for the leaders to return to their nodes, and for the compilers of Java.
    private static final Duration SETTLED = Duration.ofSeconds(15);

    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "How often each node is killed and stopped (default: ${DEFAULT-VALUE}).")
    private int rounds;

    private FailoverBench() {}

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new FailoverBench(), args);
    }

    @Override
    void check() {
        if (groups() < 1 || groups() > 1024 || rounds < 1) {
            throw new CommandFailure("--groups must be 1 to 1024, and --rounds at least 1.");
        }
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        List<GroupWriter> writers = GroupWriter.forEachGroup(nodes, groups());
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                writers.forEach(threads::execute);
                say(
                        "longest time without a successful write, in ms, of %d groups"
                                .formatted(groups()));
                say("node ends by   median      max");
                for (int round = 0; round < rounds; round++) {
                    for (ReadyFile.Node node : nodes) {
                        end(node, "SIGKILL", writers);
                        end(node, "SIGTERM", writers);
                    }
                }
            } finally {
                writers.forEach(GroupWriter::close);
            }
        }
    }

    /// Ends a node, waits until all groups accept writes, and starts it again.
    private void end(ReadyFile.Node node, String signal, List<GroupWriter> writers)
            throws IOException {
        LockSupport.parkNanos(SETTLED.toNanos());
        Path home = Path.of(node.dir());
        ProcessHandle process =
                PidFile.process(home)
                        .orElseThrow(() -> new CommandFailure("node " + node.id() + " has ended"));
        writers.forEach(GroupWriter::measure);
        if (signal.equals("SIGKILL")) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        process.onExit().join();
        long endedNanos = System.nanoTime();
        while (writers.stream().anyMatch(writer -> writer.successNanos() - endedNanos < 0)) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        List<Long> millis =
                writers.stream()
                        .map(writer -> Duration.ofNanos(writer.longestNanos()).toMillis())
                        .sorted()
                        .toList();
        say(
                "%4d %-7s %8d %8d"
                        .formatted(
                                node.id(),
                                signal,
                                millis.get(millis.size() / 2),
                                millis.getLast()));
        NodeProcess.start(home);
        awaitReady(node);
    }

    private static void awaitReady(ReadyFile.Node node) {
        long endNanos = System.nanoTime() + READY.toNanos();
        try (AdminClient admin = new AdminClient(ANSWER)) {
            while (!isReady(admin, node)) {
                if (System.nanoTime() - endNanos > 0) {
                    throw new CommandFailure("node " + node.id() + " is not ready again in time");
                }
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            }
        }
    }

    private static boolean isReady(AdminClient admin, ReadyFile.Node node) {
        try {
            NodeReport report = admin.call(new AdminEndpoint(node.admin(), null), AdminApi.STATUS);
            return report.ready() && report.leaderless() == 0;
        } catch (IOException notYet) {
            return false;
        }
    }
}

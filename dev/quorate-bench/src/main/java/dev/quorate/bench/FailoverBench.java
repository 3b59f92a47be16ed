package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.app.cluster.PidFile;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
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
    /// Longest wait for the leaders to return to a node that has restarted.
    private static final Duration RETURN_MAX = Duration.ofSeconds(30);

    private static final List<String> SIGNALS = List.of("SIGKILL", "SIGTERM");
    private static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description = "How often each node is killed and stopped (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--signals",
            split = ",",
            defaultValue = "SIGKILL,SIGTERM",
            description = "How the nodes end (default: ${DEFAULT-VALUE}).")
    private List<String> signals = List.of();

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "15",
            description =
                    "Writes before each end of a node, for the JIT compilers (default:"
                            + " ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description = "The quorate command of an earlier build, to measure in turns.")
    private @Nullable Path baseline;

    private List<QuorateBuild> builds = List.of();
    private final List<Outage> outages = new ArrayList<>();

    private record Cluster(QuorateBuild build, List<ReadyFile.Node> nodes) {}

    /// @param millis the longest time without a successful write, of any group
    private record Outage(QuorateBuild build, String signal, long millis) {}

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
        if (!SIGNALS.containsAll(signals) || warmUpSeconds < 1) {
            throw new CommandFailure(
                    "--signals must be SIGKILL, SIGTERM or both, and --warm-up at least 1.");
        }
        builds = QuorateBuild.with(baseline);
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        Path home = Path.of(nodes.getFirst().dir()).resolveSibling("baseline");
        try (DevProcess other =
                baseline == null ? null : builds.getLast().startCluster(home, groups())) {
            List<Cluster> clusters =
                    new ArrayList<>(List.of(new Cluster(builds.getFirst(), nodes)));
            if (other != null) {
                clusters.add(new Cluster(builds.getLast(), other.ready().nodes()));
            }
            say("longest time without a successful write, in ms, of %d groups".formatted(groups()));
            say("system   node ends by   median      max");
            for (int turn = 0; turn < rounds * nodes.size(); turn++) {
                for (String signal : signals) {
                    endAndRestart(
                            turn % 2 == 0 ? clusters : clusters.reversed(),
                            turn % nodes.size(),
                            signal);
                }
            }
        }
        signals.forEach(this::summarize);
    }

    /// Restarts the nodes only when all are measured, since a start takes the processors.
    private void endAndRestart(List<Cluster> clusters, int node, String signal) throws IOException {
        for (Cluster cluster : clusters) {
            List<GroupWriter> writers = GroupWriter.forEachGroup(cluster.nodes(), groups());
            try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                try {
                    writers.forEach(threads::execute);
                    awaitLeaders(cluster, node);
                    UsageMeter.pause(Duration.ofSeconds(warmUpSeconds));
                    end(cluster.build(), cluster.nodes().get(node), signal, writers);
                } finally {
                    writers.forEach(GroupWriter::close);
                }
            }
        }
        for (Cluster cluster : clusters) {
            Path home = Path.of(cluster.nodes().get(node).dir());
            NodeProcess.start(
                    home, cluster.build().command("start", "--quiet", "--dir", home.toString()));
        }
        clusters.forEach(cluster -> awaitReady(cluster.nodes().get(node)));
    }

    /// Waits until a node leads about its share of the groups: the end of one that leads none is
    /// hardly noticed.
    private void awaitLeaders(Cluster cluster, int node) throws IOException {
        List<String> addresses = cluster.nodes().stream().map(ReadyFile.Node::redis).toList();
        long slotsMin = (long) KeySlot.COUNT / groups() * (groups() / addresses.size()) * 3 / 4;
        long endNanos = System.nanoTime() + RETURN_MAX.toNanos();
        while (SlotMap.ask(addresses).slotsOf(node) < slotsMin) {
            if (System.nanoTime() - endNanos > 0) {
                say("the next node leads fewer groups than its share");
                return;
            }
            UsageMeter.pause(POLL_INTERVAL);
        }
    }

    /// Ends a node, and waits until all groups accept writes.
    private void end(
            QuorateBuild build, ReadyFile.Node node, String signal, List<GroupWriter> writers) {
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
                "%-8s %4d %-7s %8d %8d"
                        .formatted(
                                build.system(),
                                node.id(),
                                signal,
                                millis.get(millis.size() / 2),
                                millis.getLast()));
        outages.add(new Outage(build, signal, millis.getLast()));
    }

    private void summarize(String signal) {
        double own = medianMillis(builds.getFirst(), signal);
        String line = "%s, median of the maxima: %.0f ms".formatted(signal, own);
        if (baseline != null) {
            double other = medianMillis(builds.getLast(), signal);
            line += ", %.2f times the %.0f ms of the baseline".formatted(own / other, other);
        }
        say(line);
    }

    private double medianMillis(QuorateBuild build, String signal) {
        return Comparison.median(
                outages.stream()
                        .filter(one -> one.build().equals(build) && one.signal().equals(signal))
                        .toList(),
                Outage::millis);
    }

    private static void awaitReady(ReadyFile.Node node) {
        long endNanos = System.nanoTime() + QuorateBuild.READY.toNanos();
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

package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench transactions`: measures transfers between keys of different groups, beside plain
/// writes and other systems.
@Command(
        name = "quorate bench transactions",
        mixinStandardHelpOptions = true,
        description =
                "Measures transactions on the plain Redis port of three nodes, and compares the"
                        + " results with their goals. Takes about ten minutes.")
public final class TransactionBench extends PlainPortBench {
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(8);
    private static final int PUSHED_AT_ONCE = 5_000;
    private static final List<PlainLoad> WITHOUT_TRANSACTIONS =
            List.of(PlainLoad.SET, PlainLoad.GET, PlainLoad.MGET);
    private static final Map<String, List<String>> LOADS_OF_OTHERS =
            Map.of(
                    "services",
                    List.of("uniform", "hot", "write", "snapshots"),
                    "etcd",
                    List.of("uniform", "hot"));

    @Option(
            names = "--peers",
            split = ",",
            description =
                    "services (Quorate as a library), etcd, or none. Default: those that"
                            + " are installed.")
    private @Nullable List<String> peers;

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description =
                    "The quorate command of an earlier build, to compare plain reads and writes.")
    private @Nullable Path baseline;

    private List<QuorateBuild> builds = List.of();
    private double lockedRatio;

    private TransactionBench() {
        super(3);
    }

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new TransactionBench(), args);
    }

    @Override
    void check() {
        super.check();
        if (clients < 2) {
            throw new CommandFailure("--clients must be at least 2.");
        }
        builds = QuorateBuild.with(baseline);
        for (String peer : peers()) {
            if (peer.equals("etcd")) {
                Program.ETCD.require();
            } else if (!isInstalled(peer)) {
                throw new CommandFailure(
                        "--peers: \"%s\" is not available. There are services and etcd (on the PATH)."
                                .formatted(peer));
            }
        }
    }

    private List<String> peers() {
        return peers == null
                ? LOADS_OF_OTHERS.keySet().stream()
                        .sorted()
                        .filter(TransactionBench::isInstalled)
                        .toList()
                : peers.stream().filter(peer -> !peer.equals("none")).toList();
    }

    private static boolean isInstalled(String peer) {
        return peer.equals("etcd") ? Program.ETCD.isInstalled() : peer.equals("services");
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        Path home = Path.of(nodes.getFirst().dir()).resolveSibling("baseline");
        try (DevProcess other =
                baseline == null ? null : builds.getLast().startCluster(home, groups())) {
            List<PlainRun> runs = new ArrayList<>();
            for (PlainLoad load : WITHOUT_TRANSACTIONS) {
                runs.add(new PlainRun("quorate", nodes, load, clients));
                if (other != null) {
                    runs.add(new PlainRun("baseline", other.ready().nodes(), load, clients));
                }
            }
            Stream.of(PlainLoad.UNIFORM, PlainLoad.OF_100, PlainLoad.HOT)
                    .forEach(load -> runs.add(new PlainRun("quorate", nodes, load, clients)));
            List<PlainRun> single =
                    Stream.of(PlainLoad.SET, PlainLoad.UNIFORM)
                            .map(load -> new PlainRun("quorate", nodes, load, 1))
                            .toList();
            warmUp(Stream.concat(runs.stream(), single.stream()).toList());
            alternate(runs);
            // latencies follow the noise of the machine most, so they take turns every second
            alternate(single, rounds * seconds, Duration.ZERO, Duration.ofSeconds(1));
        }
        fill(nodes.getFirst().plain(), PlainLoad.LMOVE_10, 10);
        fill(nodes.getFirst().plain(), PlainLoad.LMOVE_1M, 1_000_000);
        alternate(
                Stream.of(PlainLoad.LMOVE_10, PlainLoad.LMOVE_1M)
                        .map(load -> new PlainRun("quorate", nodes, load, 1))
                        .toList());
        killCoordinator(nodes);
    }

    private static void fill(String address, PlainLoad load, int elements) throws IOException {
        for (int left = elements; left > 0; left -= PUSHED_AT_ONCE) {
            for (int list = 0; list < 2; list++) {
                RespRequest.send(
                        address,
                        "RPUSH "
                                + load.list(list)
                                + " element".repeat(Math.min(left, PUSHED_AT_ONCE)));
            }
        }
    }

    /// Kills a node whose clients hold locks. On the others, transfers wait for these locks, and
    /// cluster clients only for the elections.
    private void killCoordinator(List<ReadyFile.Node> nodes) {
        List<GroupWriter> writers = GroupWriter.forEachGroup(nodes, groups());
        try (PlainClients _ = new PlainRun("", nodes.subList(0, 1), PlainLoad.OF_100, 16).start();
                PlainClients transfers =
                        new PlainRun("", nodes.subList(1, nodes.size()), PlainLoad.OF_100, 16)
                                .start()) {
            writers.forEach(Thread::startVirtualThread);
            UsageMeter.pause(SETTLE);
            writers.forEach(GroupWriter::measure);
            ProcessHandle.of(nodes.getFirst().pid()).ifPresent(ProcessHandle::destroyForcibly);
            UsageMeter.pause(FAILOVER_MAX);
            double transferMillis = transfers.take().latency().getMaxValue() / 1e6;
            double failoverMillis =
                    writers.stream().mapToLong(GroupWriter::longestNanos).max().orElseThrow() / 1e6;
            say(
                    "after kill -9 the slowest transfer took %.0f ms, the failover %.0f ms"
                            .formatted(transferMillis, failoverMillis));
            lockedRatio = transferMillis / failoverMillis;
        } finally {
            writers.forEach(GroupWriter::close);
        }
    }

    @Override
    void measureOthers(Path home) throws IOException {
        for (String peer : peers()) {
            List<Load> loads =
                    Objects.requireNonNull(LOADS_OF_OTHERS.get(peer)).stream()
                            .map(load -> new Load(Load.LOOP, load, clients, clients))
                            .toList();
            Duration warmUp = Duration.ofSeconds(warmUpSeconds / 3);
            LoadPlan plan =
                    new LoadPlan(
                            loads,
                            new DataSet(1, 1),
                            LoadPlan.Fill.NONE,
                            Optional.of(warmUp),
                            Duration.ofSeconds(seconds),
                            rounds,
                            Duration.ZERO,
                            false);
            SideBySide alone = new SideBySide(plan, home, this::say);
            alone.measure(List.of(EmbeddedProcess.peer(peer)), groups());
            records.addAll(alone.records());
        }
        List<Measurement> medians = Comparison.of(records);
        say("medians:");
        medians.forEach(one -> say(ResultTable.roundLine(one)));
        TransactionGoals.of(medians, clients, lockedRatio).forEach(this::say);
    }
}

package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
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
public final class TransactionBench extends ClusterBench {
    private static final Duration SETTLE = Duration.ofSeconds(1);
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(8);
    private static final int PUSHED_AT_ONCE = 5_000;
    private static final List<PlainLoad> WITHOUT_TRANSACTIONS =
            List.of(PlainLoad.SET, PlainLoad.GET, PlainLoad.MGET);
    private static final Map<String, List<String>> LOADS_OF_OTHERS =
            Map.of(
                    "services",
                    List.of("uniform", "hot", "write", "snapshots"),
                    "etcd",
                    List.of("uniform", "hot"),
                    "ignite",
                    List.of("uniform"));

    @Option(
            names = "--clients",
            defaultValue = "256",
            description = "Clients with one request each (default: ${DEFAULT-VALUE}).")
    private int clients;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "Seconds of each measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--rounds",
            defaultValue = "3",
            description =
                    "Rounds, of which the medians are the result (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "120",
            description =
                    "Seconds of load for the JIT compilers of a cluster (default:"
                            + " ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    @Option(
            names = "--peers",
            split = ",",
            description =
                    "services (Quorate as a library), etcd, ignite, or none. Default: those that"
                            + " are installed.")
    private @Nullable List<String> peers;

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description =
                    "The quorate command of an earlier build, to compare plain reads and writes.")
    private @Nullable Path baseline;

    private final List<Measurement> records = new ArrayList<>();
    private double lockedRatio;

    private record Run(String system, List<ReadyFile.Node> nodes, PlainLoad load, int clients) {
        PlainClients start() {
            return new PlainClients(
                    nodes.stream().map(ReadyFile.Node::plain).toList(), load, clients);
        }
    }

    private TransactionBench() {}

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new TransactionBench(), args);
    }

    @Override
    void check() {
        if (clients < 2 || seconds < 1 || rounds < 1 || warmUpSeconds < 0) {
            throw new CommandFailure(
                    "--clients must be at least 2, --seconds and --rounds at least 1, --warm-up at"
                            + " least 0.");
        }
        for (String peer : peers()) {
            if (!isInstalled(peer)) {
                throw new CommandFailure(
                        "--peers: \"%s\" is not available. There are services, etcd (on the PATH) and ignite (in IGNITE_HOME)."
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
        return switch (peer) {
            case "etcd" ->
                    Stream.of(
                                    System.getenv()
                                            .getOrDefault("PATH", "")
                                            .split(File.pathSeparator, -1))
                            .anyMatch(directory -> Files.isExecutable(Path.of(directory, peer)));
            case "ignite" -> System.getenv("IGNITE_HOME") != null;
            default -> peer.equals("services");
        };
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        Path home = Path.of(nodes.getFirst().dir()).resolveSibling("baseline");
        try (DevProcess other =
                baseline == null
                        ? null
                        : DevProcess.start(
                                List.of(baseline.toAbsolutePath().toString(), "dev"),
                                home,
                                READY,
                                "--groups",
                                Integer.toString(groups()))) {
            List<Run> runs = new ArrayList<>();
            for (PlainLoad load : WITHOUT_TRANSACTIONS) {
                runs.add(new Run("quorate", nodes, load, clients));
                if (other != null) {
                    runs.add(new Run("baseline", other.ready().nodes(), load, clients));
                }
            }
            Stream.of(PlainLoad.UNIFORM, PlainLoad.OF_100, PlainLoad.HOT)
                    .forEach(load -> runs.add(new Run("quorate", nodes, load, clients)));
            List<Run> single =
                    Stream.of(PlainLoad.SET, PlainLoad.UNIFORM)
                            .map(load -> new Run("quorate", nodes, load, 1))
                            .toList();
            say("warming up ...");
            Duration part = Duration.ofSeconds(warmUpSeconds).dividedBy(24);
            for (int pass = 0; pass < 3; pass++) {
                Stream.concat(runs.stream(), single.stream())
                        .forEach(run -> timed(run, Duration.ZERO, part));
            }
            say("system    load      clients  requests/s   p50 us   p99 us cpu us/op errors");
            alternate(runs);
            // latencies follow the noise of the machine most, so they take turns every second
            alternate(single, rounds * seconds, Duration.ZERO, Duration.ofSeconds(1));
        }
        fill(nodes.getFirst().plain(), PlainLoad.LMOVE_10, 10);
        fill(nodes.getFirst().plain(), PlainLoad.LMOVE_1M, 1_000_000);
        alternate(
                Stream.of(PlainLoad.LMOVE_10, PlainLoad.LMOVE_1M)
                        .map(load -> new Run("quorate", nodes, load, 1))
                        .toList());
        killCoordinator(nodes);
    }

    private void alternate(List<Run> runs) {
        alternate(runs, rounds, SETTLE, Duration.ofSeconds(seconds));
    }

    /// Every second round runs backwards, so that a change of the machine's speed affects all.
    private void alternate(List<Run> runs, int times, Duration before, Duration measured) {
        for (int round = 0; round < times; round++) {
            (round % 2 == 0 ? runs : runs.reversed())
                    .forEach(run -> add(timed(run, before, measured)));
        }
    }

    private Measurement timed(Run run, Duration before, Duration measured) {
        try (PlainClients load = run.start()) {
            UsageMeter meter =
                    new UsageMeter(run.nodes().stream().map(ReadyFile.Node::pid).toList());
            UsageMeter.pause(before);
            long errors = load.take().errors();
            meter.begin();
            UsageMeter.pause(measured);
            meter.end();
            LoadLoop.Result result = load.take();
            Histogram latency = result.latency();
            return new Measurement(
                    run.system(),
                    groups(),
                    run.load().label(),
                    run.clients(),
                    0,
                    result.opsPerSecond(),
                    latency.getValueAtPercentile(50) / 1e3,
                    latency.getValueAtPercentile(99) / 1e3,
                    latency.getValueAtPercentile(99.9) / 1e3,
                    meter.cpuMicros() / Math.max(1, latency.getTotalCount()),
                    0,
                    meter.rssMib(),
                    meter.threads(),
                    errors + result.errors(),
                    0,
                    Map.of());
        }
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
        try (PlainClients _ = new Run("", nodes.subList(0, 1), PlainLoad.OF_100, 16).start();
                PlainClients transfers =
                        new Run("", nodes.subList(1, nodes.size()), PlainLoad.OF_100, 16).start()) {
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
            List<String> once = Objects.requireNonNull(LOADS_OF_OTHERS.get(peer));
            List<String> loads =
                    Collections.nCopies(rounds, once).stream().flatMap(List::stream).toList();
            // etcd has no JIT compiler, and the nodes of the library share one
            Duration warmUp =
                    Duration.ofSeconds(
                            warmUpSeconds
                                    / (peer.equals("ignite") ? 1 : peer.equals("etcd") ? 20 : 3));
            new EmbeddedProcess(peer, warmUp)
                    .measure(
                            home.resolve(peer),
                            groups(),
                            new LoadPlan(loads, List.of(clients), 0, 1, seconds))
                    .forEach(this::add);
        }
        List<Measurement> medians = Comparison.of(records);
        say("medians:");
        medians.forEach(this::print);
        TransactionGoals.of(medians, clients, lockedRatio).forEach(this::say);
    }

    private void add(Measurement record) {
        records.add(record);
        print(record);
    }

    private void print(Measurement one) {
        say(
                "%-9s %-9s %7d %11.0f %8.0f %8.0f %9.1f %6d"
                        .formatted(
                                one.system(),
                                one.operation(),
                                one.outstanding(),
                                one.opsPerS(),
                                one.p50Us(),
                                one.p99Us(),
                                one.cpuUsPerOp(),
                                one.errors()));
    }
}

package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.BenchResults.Measurement;
import dev.quorate.internal.admin.http.ReportJson;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate bench`: measures how fast a cluster of real processes acknowledges durable, encrypted,
/// replicated writes.
@Command(
        name = "quorate bench",
        mixinStandardHelpOptions = true,
        description =
                "Measures a cluster of three nodes on this machine, with mTLS and every write"
                        + " fsynced. `quorate bench bank` and `tickets` compare entities with"
                        + " PostgreSQL.")
public final class Bench implements Callable<Integer> {
    private static final List<String> PROCESS_PEERS =
            List.of("redis", "redis-chain", "valkey", "etcd");
    private static final List<String> EMBEDDED_PEERS = List.of("yardstick", "etcd");
    private static final int ETHERNET_MTU_BYTES = 1_500;
    private static final String PROCESSES =
            "three node processes and the load on one machine; %s; mutual TLS; a write is"
                    + " acknowledged when a majority has forced it to disk; closed loop";
    private static final String EMBEDDED =
            "three members and the load in one process; %s; mutual TLS for Quorate only; a"
                    + " write is acknowledged when a majority has forced it to disk; closed loop";

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(names = "--json", paramLabel = "FILE", description = "Output file for the results.")
    private @Nullable Path json;

    @Option(
            names = "--groups",
            split = ",",
            defaultValue = "1,16,64,256",
            description = "Numbers of groups (default: ${DEFAULT-VALUE}).")
    private List<Integer> groups = List.of();

    @Option(
            names = "--outstanding",
            split = ",",
            defaultValue = "1,64,256",
            description = "Numbers of clients with one write each (default: ${DEFAULT-VALUE}).")
    private List<Integer> outstanding = List.of();

    @Option(
            names = "--connections",
            defaultValue = "0",
            description = "Connections of these clients; 0: one per node (default).")
    private int connections;

    @Option(
            names = "--operations",
            split = ",",
            paramLabel = "LOAD",
            description =
                    "Loads of this program's loop: set, get (uniform keys), ycsb-a, ycsb-b, ycsb-f"
                        + " (zipfian keys). set:256 has 256 connections with one request each,"
                        + " set:50x16 has 50 with a pipeline of 16; otherwise --outstanding and"
                        + " --connections apply. set-batch:30x100 has 30 clients on the plain ports"
                        + " of all nodes, which each send 100 SETs of their own keys and wait for"
                        + " all replies. Default: set, or none with --redis-benchmark.")
    private List<String> operations = List.of();

    @Option(
            names = "--redis-benchmark",
            split = ",",
            paramLabel = "LOAD",
            description =
                    "Loads of the program redis-benchmark, such as set:256,set:50x16,get:256. On"
                            + " the cluster port it uses other keys than on the others.")
    private List<String> redisBenchmark = List.of();

    @Option(
            names = "--ports",
            split = ",",
            defaultValue = "cluster",
            description = "cluster, plain (of the first node) or both (default: ${DEFAULT-VALUE}).")
    private List<String> ports = List.of();

    @Option(
            names = "--mtu",
            paramLabel = "BYTES",
            description =
                    "Runs all systems in network namespaces with this MTU, such as 1500. Default:"
                            + " on loopback, or 1500 with --delay.")
    private @Nullable Integer mtuBytes;

    @Option(
            names = "--delay",
            paramLabel = "MILLIS",
            description =
                    "Time that is added to each round trip between nodes, but not to those of"
                            + " clients.")
    private int delayMillis;

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description = "The quorate command of an earlier build, to measure in the same run.")
    private @Nullable Path baseline;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Load for the JIT compilers of each system. Default: until it stops getting"
                            + " faster; 30 with --embedded.")
    private @Nullable Integer warmUpSeconds;

    @Option(
            names = "--quiet-within",
            paramLabel = "SECONDS",
            defaultValue = "30",
            description =
                    "Longest wait for the end of JIT compilation and compaction before idle CPU is"
                            + " measured (default: ${DEFAULT-VALUE}).")
    private int quietSeconds;

    @Option(
            names = "--data",
            paramLabel = "SIZE",
            description =
                    "Values to write first, such as 5GiB; each node stores all. Default: 100,000"
                            + " keys.")
    private @Nullable String dataSize;

    @Option(
            names = "--threads",
            description =
                    "Also the CPU time per request of each kind of thread, and the ceiling that"
                            + " follows.")
    private boolean byThread;

    @Option(
            names = "--embedded",
            description = "Three members and the load in one process, without the Redis protocol.")
    private boolean embedded;

    @Option(
            names = "--peers",
            split = ",",
            description =
                    "Other systems to measure in the same run: redis (alone and as a chain),"
                        + " redis-chain, valkey (two replicas and WAITAOF), etcd; with --embedded"
                        + " yardstick, etcd.")
    private List<String> peers = List.of();

    @Option(
            names = "--rounds",
            defaultValue = "1",
            description =
                    "Rounds, of which the medians are the result (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--chart", paramLabel = "FILE", description = "Output file for an SVG chart.")
    private @Nullable Path chart;

    @Option(
            names = "--value",
            defaultValue = "128",
            description = "Size of a value in bytes (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Measured seconds per combination (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--dir",
            defaultValue = ".quorate/bench",
            description = "Directory of the clusters (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of(".quorate", "bench");

    private Bench() {}

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        run(new Bench(), args);
    }

    /// Runs a command and exits.
    static void run(Callable<Integer> command, String... args) {
        CommandLine line = new CommandLine(command).setExpandAtFiles(false);
        line.setExecutionExceptionHandler((failure, parsed, _) -> {
            parsed.getErr().println("quorate bench: " + failure.getMessage());
            return 1;
        });
        Runtime.getRuntime().exit(line.execute(args));
    }

    @Override
    public Integer call() throws IOException {
        check();
        LoadPlan plan = plan();
        if (mtuBytes == null && delayMillis == 0) {
            measure(plan, BenchHost.LOOPBACK, "loopback");
        } else if (BenchNetwork.isInside()) {
            BenchNetwork network =
                    new BenchNetwork(
                            Objects.requireNonNullElse(mtuBytes, ETHERNET_MTU_BYTES),
                            Duration.ofMillis(delayMillis));
            measure(plan, network.create(), network.description());
        } else {
            List<String> arguments = spec.commandLine().getParseResult().originalArgs();
            Process inside =
                    new ProcessBuilder(BenchNetwork.relaunch(Bench.class, arguments))
                            .inheritIO()
                            .start();
            return inside.onExit().join().exitValue();
        }
        return 0;
    }

    private void measure(LoadPlan plan, List<BenchHost> hosts, String network) throws IOException {
        List<Subject> subjects = subjects(hosts);
        List<String> programs = versions(subjects);
        programs.forEach(this::say);
        if (programs.stream().anyMatch(RedisBenchmark::usesOneSlotPerNode)) {
            say(
                    "On the cluster port this redis-benchmark uses one slot of each node, so three"
                            + " groups at most. The loads of --operations use all groups.");
        }
        String conditions = (embedded ? EMBEDDED : PROCESSES).formatted(network);
        say(conditions);
        Files.createDirectories(directory);
        BenchResults.Machine machine = machine();
        WriteFloor floor = WriteFloor.measure(directory);
        say(
                "one forced write while two others are forced: %.0f us; a round trip: %.0f us"
                        .formatted(floor.forceUs(), floor.roundTripUs()));
        SideBySide run = new SideBySide(plan, directory, this::say);
        for (int groupCount : groups.stream().distinct().toList()) {
            run.measure(subjects, groupCount);
            subjects.removeIf(Subject::hasOneGroup);
        }
        List<Measurement> records = Comparison.of(run.records());
        print(records, floor);
        run.profiles().forEach(profile -> profile.lines().forEach(this::say));
        if (json != null) {
            BenchResults results =
                    new BenchResults(
                            Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
                            machine,
                            conditions,
                            floor,
                            programs,
                            records,
                            run.profiles().stream().flatMap(one -> one.costs().stream()).toList());
            Files.writeString(json, ReportJson.write(results));
            say("results: " + json);
        }
        if (chart != null) {
            Files.writeString(chart, ResultChart.svg(records));
            say("chart: " + chart);
        }
    }

    private void check() {
        if (valueBytes < 1 || valueBytes > 1 << 20 || seconds < 1 || rounds < 1) {
            throw new CommandFailure(
                    "--value must be 1 to 1048576, --seconds and --rounds at least 1.");
        }
        if (Stream.concat(groups.stream(), outstanding.stream()).anyMatch(count -> count < 1)) {
            throw new CommandFailure("--groups and --outstanding must be at least 1.");
        }
        if (connections < 0 || quietSeconds < 0 || (warmUpSeconds != null && warmUpSeconds < 0)) {
            throw new CommandFailure(
                    "--connections, --quiet-within and --warm-up must be at least 0.");
        }
        if (delayMillis < 0 || (mtuBytes != null && (mtuBytes < 1_280 || mtuBytes > 65_535))) {
            throw new CommandFailure("--mtu must be 1280 to 65535, and --delay at least 0.");
        }
        if (embedded && delayMillis > 0) {
            throw new CommandFailure(
                    "--embedded has all members in one process, and so on one host. Leave out"
                            + " --delay.");
        }
        if (!QuorateProcesses.PORTS.containsAll(ports)) {
            throw new CommandFailure("--ports must be cluster, plain or cluster,plain.");
        }
        if (embedded
                && (!redisBenchmark.isEmpty() || dataSize != null || ports.contains("plain"))) {
            throw new CommandFailure(
                    "--embedded has no store and no ports. Leave out --redis-benchmark, --data and"
                            + " --ports.");
        }
        for (Path output : Stream.of(json, chart).filter(Objects::nonNull).toList()) {
            Path parent = output.toAbsolutePath().getParent();
            if (parent == null || !Files.isDirectory(parent)) {
                throw new CommandFailure(
                        "The directory of " + output + " does not exist. Create it.");
            }
        }
    }

    private LoadPlan plan() {
        List<Load> loads = new ArrayList<>();
        for (String text : redisBenchmark) {
            loads.addAll(Load.parse(Load.REDIS_BENCHMARK, text, outstanding, connections));
        }
        for (String text : operations.isEmpty() && loads.isEmpty() ? List.of("set") : operations) {
            loads.addAll(Load.parse(Load.LOOP, text, outstanding, connections));
        }
        if (!ports.contains("plain") && loads.stream().anyMatch(Load::isBatch)) {
            throw new CommandFailure("set-batch needs the plain port. Add --ports plain.");
        }
        LoadPlan.Fill fill = LoadPlan.Fill.NONE;
        if (embedded) {
            loads.replaceAll(load -> new Load(Load.LOOP, "write", load.outstanding(), 0));
        } else if (dataSize != null) {
            fill = LoadPlan.Fill.MEASURED;
        } else if (loads.stream()
                .anyMatch(load ->
                        load.isOwnLoop() && !load.isBatch() && !load.operation().equals("set"))) {
            fill = LoadPlan.Fill.BEFORE;
        }
        return new LoadPlan(
                loads.stream().distinct().toList(),
                dataSize == null
                        ? new DataSet(DataSet.DEFAULT_KEYS, valueBytes)
                        : DataSet.ofSize(dataSize, valueBytes),
                fill,
                Optional.ofNullable(warmUpSeconds).map(Duration::ofSeconds),
                Duration.ofSeconds(seconds),
                rounds,
                Duration.ofSeconds(quietSeconds),
                byThread);
    }

    private List<Subject> subjects(List<BenchHost> hosts) throws IOException {
        Set<Subject> subjects = new LinkedHashSet<>();
        for (QuorateBuild build : QuorateBuild.with(baseline)) {
            subjects.add(
                    embedded
                            ? EmbeddedProcess.of(build)
                            : new QuorateProcesses(
                                    build, ports.stream().distinct().toList(), hosts));
        }
        List<String> known = embedded ? EMBEDDED_PEERS : PROCESS_PEERS;
        for (String peer : peers) {
            if (!known.contains(peer)) {
                throw new CommandFailure(
                        "--peers: \"%s\" is none of %s. With --embedded these are %s, without it %s."
                                .formatted(peer, known, EMBEDDED_PEERS, PROCESS_PEERS));
            }
            subjects.addAll(embedded ? List.of(EmbeddedProcess.peer(peer)) : servers(peer, hosts));
        }
        return new ArrayList<>(subjects);
    }

    private static List<Subject> servers(String peer, List<BenchHost> hosts) throws IOException {
        return switch (peer) {
            case "redis" -> List.of(RedisProcesses.alone(hosts), RedisProcesses.chained(hosts));
            case "redis-chain" -> List.of(RedisProcesses.chained(hosts));
            case "valkey" -> List.of(RedisProcesses.waitingForAof(hosts));
            default -> List.of(EmbeddedProcess.etcdServers(hosts));
        };
    }

    /// Fails before anything is started if a program is missing.
    private List<String> versions(List<Subject> subjects) throws IOException {
        Set<Program> programs = EnumSet.noneOf(Program.class);
        subjects.forEach(subject -> subject.needs().ifPresent(programs::add));
        if (!redisBenchmark.isEmpty()) {
            programs.add(Program.REDIS_BENCHMARK);
        }
        List<String> versions = new ArrayList<>();
        for (Program program : programs) {
            versions.add(program.version());
        }
        return versions;
    }

    private void print(List<Measurement> records, WriteFloor floor) {
        say(
                (rounds > 1 ? "medians" : "results")
                        + "; CPU time is that of all nodes, with their JIT compilers:");
        say(ResultTable.header());
        records.forEach(record -> say(ResultTable.line(record)));
        records.stream()
                .filter(record -> record.outstanding() == 1 && delayMillis == 0)
                .filter(record -> List.of("set", "write").contains(record.operation()))
                .forEach(record -> say(ResultTable.overFloor(record, floor)));
        List<Measurement> compared =
                records.stream()
                        .filter(one ->
                                ResultTable.isQuorate(one.system()) && !one.ratios().isEmpty())
                        .toList();
        if (!compared.isEmpty()) {
            say("requests/s of quorate, divided by those of each other system:");
            compared.forEach(record -> say(ResultTable.ratios(record)));
        }
    }

    private static BenchResults.Machine machine() throws IOException {
        String processor = firstValue(Path.of("/proc/cpuinfo"), "model name");
        String memory = firstValue(Path.of("/proc/meminfo"), "MemTotal").replaceAll("\\D", "");
        String version = Bench.class.getPackage().getImplementationVersion();
        return new BenchResults.Machine(
                Runtime.getRuntime().availableProcessors(),
                processor,
                memory.isEmpty() ? 0 : Long.parseLong(memory) / 1024,
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                Runtime.version().toString(),
                version == null ? "development" : version,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    private static String firstValue(Path file, String name) throws IOException {
        if (!Files.exists(file)) {
            return "";
        }
        return Files.readAllLines(file).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("");
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}

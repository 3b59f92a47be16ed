package dev.quorate.bench;

import dev.quorate.admin.files.FileTree;
import dev.quorate.admin.http.ReportJson;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
                        + " fsynced.")
public final class Bench implements Callable<Integer> {
    private static final List<String> PROCESS_PEERS = List.of("redis");
    private static final List<String> EMBEDDED_PEERS =
            List.of("yardstick", "jraft", "ratis", "aeron", "etcd");
    private static final String PROCESSES =
            "three node processes and the load on one machine; loopback; mutual TLS; a write is"
                    + " acknowledged when a majority has forced it to disk; closed loop";
    private static final String EMBEDDED =
            "three members and the load in one process; loopback; mutual TLS for Quorate only; a"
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
            defaultValue = "set",
            description = "set, get or both (default: ${DEFAULT-VALUE}).")
    private List<String> operations = List.of();

    @Option(
            names = "--embedded",
            description = "Three members and the load in one process, without the Redis protocol.")
    private boolean embedded;

    @Option(
            names = "--peers",
            split = ",",
            description =
                    "Other systems to measure in the same run: redis; with --embedded yardstick,"
                            + " jraft, ratis, aeron, etcd.")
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
        CommandLine line = new CommandLine(command);
        line.setExecutionExceptionHandler((failure, parsed, _) -> {
            parsed.getErr().println("quorate bench: " + failure.getMessage());
            return 1;
        });
        Runtime.getRuntime().exit(line.execute(args));
    }

    @Override
    public Integer call() throws IOException {
        if (valueBytes < 1 || valueBytes > 1 << 20 || seconds < 1 || rounds < 1) {
            throw new CommandFailure(
                    "--value must be 1 to 1048576, --seconds and --rounds at least 1.");
        }
        if (operations.stream().anyMatch(one -> !one.equals("set") && !one.equals("get"))) {
            throw new CommandFailure("--operations must be set, get or set,get.");
        }
        Files.createDirectories(directory);
        BenchResults.Machine machine = machine();
        LoadPlan plan =
                new LoadPlan(
                        embedded ? List.of("write") : operations,
                        outstanding,
                        connections,
                        valueBytes,
                        seconds);
        WriteFloor floor = WriteFloor.measure(directory);
        say(
                "one forced write while two others are forced: %.0f us; a round trip: %.0f us"
                        .formatted(floor.forceUs(), floor.roundTripUs()));
        say(header());
        List<Measurement> records = measure(plan);
        if (rounds > 1) {
            say("medians:");
            records.forEach(record -> say(line(record)));
        }
        records.stream()
                .filter(record -> record.outstanding() == 1 && !record.operation().equals("get"))
                .forEach(record -> say(overFloor(record, floor)));
        if (!peers.isEmpty()) {
            say("requests/s of quorate, divided by those of each other system:");
            records.stream()
                    .filter(record -> record.system().equals("quorate"))
                    .forEach(record -> say(ratios(record)));
        }
        if (json != null) {
            String takenAt = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
            String conditions = embedded ? EMBEDDED : PROCESSES;
            Files.writeString(
                    json,
                    ReportJson.write(
                            new BenchResults(takenAt, machine, conditions, floor, records)));
            say("results: " + json);
        }
        if (chart != null) {
            Files.writeString(chart, ResultChart.svg(records));
            say("chart: " + chart);
        }
        return 0;
    }

    private List<Subject> subjects() {
        List<Subject> subjects = new ArrayList<>();
        subjects.add(embedded ? new EmbeddedProcess("quorate") : new QuorateProcesses());
        for (String peer : peers) {
            if (!(embedded ? EMBEDDED_PEERS : PROCESS_PEERS).contains(peer)) {
                throw new CommandFailure(
                        "--peers: \"%s\" is none of %s. With --embedded these are %s, without it %s."
                                .formatted(
                                        peer,
                                        embedded ? EMBEDDED_PEERS : PROCESS_PEERS,
                                        EMBEDDED_PEERS,
                                        PROCESS_PEERS));
            }
            if (embedded) {
                subjects.add(new EmbeddedProcess(peer));
            } else {
                subjects.addAll(RedisProcesses.aloneAndChained());
            }
        }
        return subjects;
    }

    /// Measures all systems one after the other, in every second round backwards, so that a change
    /// of the machine's speed affects all.
    private List<Measurement> measure(LoadPlan plan) throws IOException {
        List<Run> runs = new ArrayList<>();
        for (int groupCount : groups) {
            for (Subject subject : subjects()) {
                boolean isNew = runs.stream().noneMatch(run -> run.isOf(subject));
                if (!subject.hasOneGroup() || isNew) {
                    runs.add(new Run(subject, subject.hasOneGroup() ? 1 : groupCount));
                }
            }
        }
        List<Measurement> records = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            for (Run run : round % 2 == 0 ? runs : runs.reversed()) {
                Path home = Files.createTempDirectory(directory, run.subject().system() + "-");
                try {
                    for (Measurement record : run.subject().measure(home, run.groups(), plan)) {
                        say(line(record));
                        records.add(record);
                    }
                } finally {
                    FileTree.delete(home);
                }
            }
        }
        return Comparison.of(records);
    }

    private record Run(Subject subject, int groups) {
        boolean isOf(Subject other) {
            return subject.system().equals(other.system());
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

    private static String header() {
        return "system      groups op    clients  requests/s   p50 us   p99 us p99.9 us cpu us/op"
                + " idle % rss MiB threads start s errors";
    }

    private static String line(Measurement result) {
        return "%-11s %6d %-5s %7d %11.0f %8.0f %8.0f %8.0f %9.1f %6.2f %7d %7d %7.1f %6d"
                .formatted(
                        result.system(),
                        result.groups(),
                        result.operation(),
                        result.outstanding(),
                        result.opsPerS(),
                        result.p50Us(),
                        result.p99Us(),
                        result.p999Us(),
                        result.cpuUsPerOp(),
                        result.idleCpuPercent(),
                        result.rssMib(),
                        result.threads(),
                        result.startSeconds(),
                        result.errors());
    }

    private static String overFloor(Measurement record, WriteFloor floor) {
        return "%s, %d groups: one write takes %.1f times as long as a force and a round trip"
                .formatted(record.system(), record.groups(), record.p50Us() / floor.us());
    }

    private static String ratios(Measurement record) {
        StringBuilder line =
                new StringBuilder(
                        "%-5s %5d groups %5d clients:"
                                .formatted(
                                        record.operation(), record.groups(), record.outstanding()));
        record.ratios().forEach((other, ratio) -> line.append("  %s %.2f".formatted(other, ratio)));
        return line.toString();
    }

    private void say(String line) {
        PrintWriter out = spec.commandLine().getOut();
        out.println(line);
        out.flush();
    }
}

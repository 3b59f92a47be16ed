package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench steady`: whether latency and memory stay the same under a load that lasts.
@Command(
        name = "quorate bench steady",
        mixinStandardHelpOptions = true,
        description =
                "Measures the most writes per second of a cluster of three nodes, and then its"
                        + " latency and memory under a share of that load.")
public final class SteadyLoadBench extends ClusterBench {
    private static final Duration STEP = Duration.ofMinutes(1);

    @Option(
            names = "--outstanding",
            defaultValue = "256",
            description =
                    "Clients with one write each that find the most writes per second"
                            + " (default: ${DEFAULT-VALUE}).")
    private int outstanding;

    @Option(
            names = "--load",
            defaultValue = "70",
            description = "Load in percent of the most (default: ${DEFAULT-VALUE}).")
    private int loadPercent;

    @Option(
            names = "--minutes",
            defaultValue = "10",
            description = "Duration of the load (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Option(
            names = "--value",
            defaultValue = "128",
            description = "Size of a value in bytes (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    private SteadyLoadBench() {}

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new SteadyLoadBench(), args);
    }

    @Override
    void check() {
        if (groups() < 1
                || outstanding < 1
                || minutes < 1
                || loadPercent < 1
                || loadPercent > 100) {
            throw new CommandFailure(
                    "--groups, --outstanding and --minutes must be at least 1, --load 1 to 100.");
        }
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        List<String> addresses = nodes.stream().map(ReadyFile.Node::redis).toList();
        List<Long> pids = nodes.stream().map(ReadyFile.Node::pid).toList();
        ProcessLoad cluster =
                new ProcessLoad(
                        "quorate",
                        addresses,
                        new DataSet(DataSet.DEFAULT_KEYS, valueBytes),
                        ProcessLoad.Port.CLUSTER);
        Load load = new Load(Load.LOOP, RequestMix.SET.label(), outstanding, 0);
        double most =
                WarmUp.untilSteady(time ->
                        cluster.run(load, Duration.ZERO, time, new UsageMeter(List.of()))
                                .opsPerS());
        double perSecond = most * loadPercent / 100;
        say("most: %.0f writes/s; now %.0f per second".formatted(most, perSecond));
        say("minute  writes/s   p50 us   p99 us p99.9 us   max us  rss MiB  errors");
        Histogram total = new Histogram(3);
        try (LoadLoop loop = cluster.connect(RequestMix.SET, 0)) {
            for (int minute = 1; minute <= minutes; minute++) {
                LoadLoop.Result result = loop.runAt(perSecond, STEP);
                total.add(result.latency());
                say(line(Integer.toString(minute), result, ProcessUsage.of(pids).rssBytes()));
            }
        }
        say(
                "p99.9 of all writes: %.1f times the p50"
                        .formatted(
                                (double) total.getValueAtPercentile(99.9)
                                        / total.getValueAtPercentile(50)));
    }

    private static String line(String name, LoadLoop.Result result, long rssBytes) {
        Histogram latency = result.latency();
        return "%6s %9.0f %8.0f %8.0f %8.0f %8.0f %8d %7d"
                .formatted(
                        name,
                        result.opsPerSecond(),
                        latency.getValueAtPercentile(50) / 1e3,
                        latency.getValueAtPercentile(99) / 1e3,
                        latency.getValueAtPercentile(99.9) / 1e3,
                        latency.getMaxValue() / 1e3,
                        rssBytes >> 20,
                        result.errors());
    }
}

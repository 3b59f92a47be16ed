package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the program `redis-benchmark` for about a given time. The program takes a number of
/// requests instead, which follows from the rate of the same load in the run before.
final class RedisBenchmark {
    private static final double FIRST_OPS_PER_S = 10_000;
    private static final int REQUESTS_PER_CLIENT_MIN = 4;
    private static final Duration OVERRUN_MAX = Duration.ofMinutes(1);

    private static final Pattern PROGRESS = Pattern.compile("rps=\\S+ \\(overall: ([\\d.]+)\\)");
    private static final Pattern THROUGHPUT = Pattern.compile("throughput summary: ([\\d.]+)");
    private static final Pattern LATENCY =
            Pattern.compile(
                    "avg +min +p50 +p95 +p99 +max\\s+\\S+ +\\S+ +([\\d.]+) +\\S+ +([\\d.]+)");
    private static final Pattern PERCENTILE = Pattern.compile("([\\d.]+)% <= ([\\d.]+) milli");

    /// The program ends at most errors, but continues after `MOVED` and `CLUSTERDOWN`.
    private static final Pattern ERROR =
            Pattern.compile(
                    "(?:Error|ERROR|Could not connect|Cluster slots configuration changed).*");

    private final List<String> addresses;
    private final DataSet data;
    private final Map<Load, Double> rates = new HashMap<>();

    /// @param addresses several for a cluster
    RedisBenchmark(List<String> addresses, DataSet data) {
        this.addresses = addresses;
        this.data = data;
    }

    /// Whether a version sends all requests for a node to its first slot, and so to one group.
    static boolean usesOneSlotPerNode(String versionLine) {
        return versionLine.matches("redis-benchmark (6\\.|7\\.[02]\\.).*");
    }

    Sample run(Load load, Duration time, UsageMeter meter) throws IOException {
        long requests =
                Math.clamp(
                        (long) (rates.getOrDefault(load, FIRST_OPS_PER_S) * time.toMillis() / 1e3),
                        Math.min((long) load.outstanding() * REQUESTS_PER_CLIENT_MIN, 1 << 30),
                        1 << 30);
        meter.begin();
        Process process =
                new ProcessBuilder(command(load, requests)).redirectErrorStream(true).start();
        // it waits forever for a server that does not answer
        var _ =
                process.onExit()
                        .orTimeout(
                                time.multipliedBy(2).plus(OVERRUN_MAX).toSeconds(),
                                TimeUnit.SECONDS)
                        .whenComplete((_, _) -> process.toHandle().destroyForcibly());
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        meter.end();
        Sample sample = parse(output, requests);
        if (sample.opsPerS() > 0) {
            rates.put(load, sample.opsPerS());
        }
        return sample;
    }

    List<String> command(Load load, long requests) {
        InetSocketAddress first = RespRequest.address(addresses.getFirst());
        List<String> command = new ArrayList<>(List.of(Program.REDIS_BENCHMARK.command()));
        if (addresses.size() > 1) {
            command.add("--cluster");
        }
        command.addAll(List.of("-h", first.getHostString(), "-p", "" + first.getPort()));
        command.addAll(List.of("-r", "" + data.keys(), "-d", "" + data.valueBytes()));
        command.addAll(List.of("-c", "" + load.connections(), "-P", "" + load.pipeline()));
        command.addAll(List.of("-t", load.operation(), "-n", "" + requests));
        return command;
    }

    /// Reads the program's output. A run that ended early has errors and no throughput.
    ///
    /// With threads, which `--cluster` implies, the program notices its end only at the next
    /// progress report, up to 250 ms late, and its summary counts that time. The average in the
    /// last progress report is exact.
    static Sample parse(String output, long requests) {
        List<String> errors = ERROR.matcher(output).results().map(MatchResult::group).toList();
        String lastError = errors.isEmpty() ? "" : errors.getLast();
        Matcher throughput = THROUGHPUT.matcher(output);
        Matcher latency = LATENCY.matcher(output);
        if (!throughput.find() || !latency.find()) {
            if (output.contains("requests per second")) {
                throw new CommandFailure(
                        "The output of this redis-benchmark has no summary. Install 6.2 or later.");
            }
            String cause = errors.isEmpty() ? "redis-benchmark ended without a result" : lastError;
            return new Sample(0, 0, 0, 0, requests, Math.max(1, errors.size()), cause);
        }
        List<Double> averages =
                PROGRESS.matcher(output).results().map(one -> number(one, 1)).toList();
        // the first report comes at the start
        double opsPerS = averages.size() > 1 ? averages.getLast() : number(throughput, 1);
        double p99Millis = number(latency, 2);
        double p999Millis =
                PERCENTILE
                        .matcher(output)
                        .results()
                        .filter(one -> number(one, 1) >= 99.9)
                        .mapToDouble(one -> number(one, 2))
                        .min()
                        .orElse(p99Millis);
        return new Sample(
                opsPerS,
                number(latency, 1) * 1e3,
                p99Millis * 1e3,
                p999Millis * 1e3,
                requests,
                errors.size(),
                lastError);
    }

    private static double number(MatchResult match, int group) {
        return Double.parseDouble(match.group(group));
    }
}

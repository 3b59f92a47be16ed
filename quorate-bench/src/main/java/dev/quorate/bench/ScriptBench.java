package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.ReadyFile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `quorate bench scripts`: compares the CPU time of `EVALSHA` with that of `INCR`.
@Command(
        name = "quorate bench scripts",
        mixinStandardHelpOptions = true,
        description =
                "Measures the CPU time of three nodes for a short and a long script, beside INCR.")
public final class ScriptBench extends ClusterBench {
    private static final List<PlainLoad> LOADS =
            List.of(PlainLoad.INCR, PlainLoad.EVALSHA, PlainLoad.EVALSHA_40K);
    private static final Duration SETTLE = Duration.ofMillis(500);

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
            defaultValue = "5",
            description =
                    "Rounds, of which the medians are the result (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "120",
            description = "Seconds of load for the JIT compilers (default: ${DEFAULT-VALUE}).")
    private int warmUpSeconds;

    private ScriptBench() {}

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new ScriptBench(), args);
    }

    @Override
    void check() {
        if (clients < 1 || seconds < 1 || rounds < 1 || warmUpSeconds < 0) {
            throw new CommandFailure(
                    "--clients, --seconds and --rounds must be at least 1, --warm-up at least 0.");
        }
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        for (String script : List.of(PlainLoad.SHORT_SCRIPT, PlainLoad.LONG_SCRIPT)) {
            RespRequest.send(nodes.getFirst().plain(), "SCRIPT LOAD \"" + script + "\"");
        }
        say("load         requests/s cpu us/op errors");
        for (int pass = 0; pass < 3; pass++) {
            LOADS.forEach(
                    load -> cpuMicros(nodes, load, Duration.ofSeconds(warmUpSeconds).dividedBy(9)));
        }
        say("warmed up");
        Map<PlainLoad, List<Double>> micros = new EnumMap<>(PlainLoad.class);
        for (int round = 0; round < rounds; round++) {
            for (PlainLoad load : round % 2 == 0 ? LOADS : LOADS.reversed()) {
                micros.computeIfAbsent(load, _ -> new ArrayList<>())
                        .add(cpuMicros(nodes, load, Duration.ofSeconds(seconds)));
            }
        }
        double plain = median(Objects.requireNonNull(micros.get(PlainLoad.INCR)));
        micros.forEach((load, all) ->
                say(
                        "%s: %.1f us of CPU time, %.2f times that of incr"
                                .formatted(load.label(), median(all), median(all) / plain)));
    }

    private static double median(List<Double> values) {
        return values.stream().sorted().toList().get(values.size() / 2);
    }

    /// The CPU time of all nodes per request.
    private double cpuMicros(List<ReadyFile.Node> nodes, PlainLoad load, Duration time) {
        try (PlainClients running =
                new PlainClients(
                        nodes.stream().map(ReadyFile.Node::plain).toList(), load, clients)) {
            UsageMeter meter = new UsageMeter(nodes.stream().map(ReadyFile.Node::pid).toList());
            UsageMeter.pause(SETTLE);
            long errors = running.take().errors();
            meter.begin();
            UsageMeter.pause(time);
            meter.end();
            LoadLoop.Result result = running.take();
            double micros = meter.cpuMicros() / Math.max(1, result.latency().getTotalCount());
            say(
                    "%-12s %10.0f %9.1f %6d"
                            .formatted(
                                    load.label(),
                                    result.opsPerSecond(),
                                    micros,
                                    errors + result.errors()));
            return micros;
        }
    }
}

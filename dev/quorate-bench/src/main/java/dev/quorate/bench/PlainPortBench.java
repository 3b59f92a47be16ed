package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// A benchmark in which [PlainLoad]s take turns on the plain Redis ports of a cluster.
abstract class PlainPortBench extends ClusterBench {
    static final Duration SETTLE = Duration.ofSeconds(1);

    @Option(
            names = "--clients",
            defaultValue = "256",
            description = "Clients with one request each (default: ${DEFAULT-VALUE}).")
    int clients;

    @Option(
            names = "--seconds",
            defaultValue = "4",
            description = "Seconds of each measurement (default: ${DEFAULT-VALUE}).")
    int seconds;

    @Option(
            names = "--rounds",
            description =
                    "Rounds, of which the medians are the result (default: ${DEFAULT-VALUE}).")
    int rounds;

    @Option(
            names = "--warm-up",
            defaultValue = "120",
            description =
                    "Seconds of load for the JIT compilers of a cluster (default:"
                            + " ${DEFAULT-VALUE}).")
    int warmUpSeconds;

    /// The results of all rounds so far.
    final List<Measurement> records = new ArrayList<>();

    /// One load on one cluster.
    record PlainRun(String system, List<ReadyFile.Node> nodes, PlainLoad load, int clients) {
        PlainClients start() {
            return new PlainClients(
                    nodes.stream().map(ReadyFile.Node::plain).toList(), load, clients);
        }
    }

    /// @param rounds the default
    PlainPortBench(int rounds) {
        this.rounds = rounds;
    }

    @Override
    void check() {
        if (clients < 1 || seconds < 1 || rounds < 1 || warmUpSeconds < 0) {
            throw new CommandFailure(
                    "--clients, --seconds and --rounds must be at least 1, --warm-up at least 0.");
        }
    }

    final void warmUp(List<PlainRun> runs) throws IOException {
        say("warming up ...");
        WarmUp.during(
                Duration.ofSeconds(warmUpSeconds),
                runs.stream()
                        .<WarmUp.Step>map(run -> time -> timed(run, Duration.ZERO, time).opsPerS())
                        .toList());
        say(ResultTable.roundHeader());
    }

    final void alternate(List<PlainRun> runs) {
        alternate(runs, rounds, SETTLE, Duration.ofSeconds(seconds));
    }

    final void alternate(List<PlainRun> runs, int times, Duration before, Duration measured) {
        for (PlainRun run : Comparison.alternating(runs, times)) {
            records.add(timed(run, before, measured));
            say(ResultTable.roundLine(records.getLast()));
        }
    }

    private Measurement timed(PlainRun run, Duration before, Duration measured) {
        try (PlainClients running = run.start()) {
            UsageMeter meter =
                    new UsageMeter(run.nodes().stream().map(ReadyFile.Node::pid).toList());
            UsageMeter.pause(before);
            long errors = running.take().errors();
            meter.begin();
            UsageMeter.pause(measured);
            meter.end();
            LoadLoop.Result result = running.take();
            LoadLoop.Result all =
                    new LoadLoop.Result(
                            result.latency(), errors + result.errors(), result.seconds());
            Load load = new Load(Load.LOOP, run.load().label(), run.clients(), run.clients());
            return Sample.of(all, "").measurement(run.system(), groups(), load, 0, meter);
        }
    }
}

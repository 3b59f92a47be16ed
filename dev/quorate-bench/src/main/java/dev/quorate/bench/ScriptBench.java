package dev.quorate.bench;

import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.bench.BenchResults.Measurement;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/// `quorate bench scripts`: compares the CPU time of `EVALSHA` with that of `INCR`.
@Command(
        name = "quorate bench scripts",
        mixinStandardHelpOptions = true,
        description =
                "Measures the CPU time of three nodes for a short and a long script, beside INCR.")
public final class ScriptBench extends PlainPortBench {
    private ScriptBench() {
        super(5);
    }

    /// Runs the benchmark and exits.
    public static void main(String[] args) {
        Bench.run(new ScriptBench(), args);
    }

    @Override
    void measure(List<ReadyFile.Node> nodes) throws IOException {
        for (String script : List.of(PlainLoad.SHORT_SCRIPT, PlainLoad.LONG_SCRIPT)) {
            RespRequest.send(nodes.getFirst().plain(), "SCRIPT LOAD \"" + script + "\"");
        }
        List<PlainRun> runs =
                Stream.of(PlainLoad.INCR, PlainLoad.EVALSHA, PlainLoad.EVALSHA_40K)
                        .map(load -> new PlainRun("quorate", nodes, load, clients))
                        .toList();
        warmUp(runs);
        alternate(runs);
        List<Measurement> medians = Comparison.of(records);
        double plain = medians.getFirst().cpuUsPerOp();
        for (Measurement one : medians) {
            say(
                    "%s: %.1f us of CPU time, %.2f times that of incr"
                            .formatted(
                                    one.operation(), one.cpuUsPerOp(), one.cpuUsPerOp() / plain));
        }
    }
}

package dev.quorate.peers.queries;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// Measures queries on three Quorate processes, and prints each figure beside its baseline.
@Command(
        name = "quorate bench queries",
        description = "Measures queries on three processes against baselines.",
        exitCodeListHeading = "Exit codes:%n",
        exitCodeList = {
            "0:all required figures are met",
            "1:a part failed or returned a wrong answer",
            "2:invalid options",
            "3:a required figure is missed"
        })
public final class QueryBench implements Callable<Integer> {
    private static final int ROWS_MIN = 10_000;
    private static final int ROWS_MAX = 100_000_000;
    private static final int EXIT_MISSED = 3;

    /// The parts, in the order in which they run.
    enum BenchPart {
        WRITES,
        GATHER,
        SCALE,
        HEDGING,
        BYTES
    }

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--rows",
            description = "Rows of the main table; other sizes follow it (${DEFAULT-VALUE}).")
    private int rows = 1_000_000;

    @Option(
            names = "--seconds",
            description = "Length of a round; twice that for a p99 (${DEFAULT-VALUE}).")
    private int seconds = 2;

    @Option(names = "--rounds", description = "Measured rounds of each side (${DEFAULT-VALUE}).")
    private int rounds = 3;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "PART",
            description = "Runs only these parts: ${COMPLETION-CANDIDATES}.")
    private List<BenchPart> only = new ArrayList<>();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    boolean help;

    private QueryBench() {}

    /// Runs the benchmark.
    public static void main(String[] arguments) {
        System.exit(
                new CommandLine(new QueryBench())
                        .setExpandAtFiles(false)
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .execute(arguments));
    }

    @Override
    public Integer call() throws IOException {
        CommandLine command = Objects.requireNonNull(spec).commandLine();
        if (rows < ROWS_MIN || rows > ROWS_MAX) {
            throw new ParameterException(
                    command, "--rows must be from " + ROWS_MIN + " to " + ROWS_MAX);
        }
        if (seconds < 1 || rounds < 1) {
            throw new ParameterException(command, "--seconds and --rounds must be at least 1");
        }
        List<RatioLine> lines = new ArrayList<>();
        boolean hasFailed = false;
        try (ScratchDirectory directory = new ScratchDirectory();
                TableCluster cluster = new TableCluster(directory.path(), TableCluster.GROUPS)) {
            for (BenchPart part :
                    only.isEmpty() ? EnumSet.allOf(BenchPart.class) : EnumSet.copyOf(only)) {
                String name = part.name().toLowerCase(Locale.ROOT);
                long start = System.nanoTime();
                try {
                    lines.addAll(run(part, cluster));
                    command.getErr()
                            .println(
                                    name
                                            + " took "
                                            + Duration.ofNanos(System.nanoTime() - start)
                                                    .toSeconds()
                                            + " s");
                } catch (IOException | RuntimeException failure) {
                    hasFailed = true;
                    LoggerFactory.getLogger(QueryBench.class).error("{} failed", name, failure);
                }
                command.getErr().flush();
            }
            RatioLine.print(lines, command.getOut());
        }
        if (hasFailed) {
            return CommandLine.ExitCode.SOFTWARE;
        }
        return lines.stream().allMatch(RatioLine::meetsRequirement) ? 0 : EXIT_MISSED;
    }

    private List<RatioLine> run(BenchPart part, TableCluster cluster) throws IOException {
        AlternatingRounds timing = new AlternatingRounds(Duration.ofSeconds(seconds), rounds);
        return switch (part) {
            case WRITES -> WritesBesideQueries.run(cluster, timing, rows);
            case GATHER -> GatherLatency.againstRead(cluster, timing);
            case SCALE -> RowScaling.run(cluster, timing, rows);
            case HEDGING -> GatherLatency.againstUnhedged(cluster, timing);
            case BYTES -> ResultSize.run(cluster, rows / 100);
        };
    }
}

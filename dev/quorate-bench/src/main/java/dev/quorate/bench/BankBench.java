package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.bench.bank.BankSystem.Turn;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate bench bank`: entities through the client, beside PostgreSQL through JDBC.
@Command(
        name = "quorate bench bank",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        sortOptions = false,
        description =
                "Runs the loads of a bank on three nodes, and on PostgreSQL with two standbys and"
                        + " quorum commit. Then it checks the balances.")
public final class BankBench implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(names = "--seconds", paramLabel = "N", description = "The length of a turn.")
    private double seconds = 3;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "The turns of each load and system.")
    private int rounds = 5;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "For each build of Quorate; PostgreSQL gets a tenth.")
    private double warmUpSeconds = 180;

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description = "The script quorate of an earlier build, to measure as well.")
    private @Nullable Path baseline;

    @Option(
            names = "--spread",
            description = "Also measures a cluster whose vShards are spread over 16 groups.")
    private boolean measuresSpread;

    /// A system, and its results so far.
    ///
    /// @param first the turns before any warm-up
    private record Side(
            String name,
            BankSystem bank,
            Map<BankLoad, Turn> first,
            Map<BankLoad, List<Turn>> turns) {
        Side(String name, BankSystem bank) {
            this(name, bank, new EnumMap<>(BankLoad.class), new EnumMap<>(BankLoad.class));
        }

        boolean runs(BankLoad load) {
            return load.isSql() || !(bank instanceof PostgresBank);
        }

        double median(BankLoad load) {
            return Comparison.median(turns.getOrDefault(load, List.of()), Turn::callsPerSecond);
        }

        double p99Millis(BankLoad load) {
            return Comparison.median(turns.getOrDefault(load, List.of()), Turn::p99Millis);
        }
    }

    private BankBench() {}

    /// Runs the benchmark.
    public static void main(String[] args) {
        Bench.run(new BankBench(), args);
    }

    @Override
    public Integer call() throws IOException {
        if (!(seconds > 0 && rounds > 0 && warmUpSeconds >= 0)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--seconds and --rounds must be positive, and --warm-up not negative");
        }
        List<QuorateBuild> builds = QuorateBuild.with(baseline);
        Path directory = Files.createTempDirectory("quorate-bench");
        List<Side> sides = new ArrayList<>();
        try (PostgresBank postgres = PostgresBank.start()) {
            for (QuorateBuild build : builds) {
                sides.add(
                        new Side(
                                build.system(),
                                QuorateBank.start(
                                        build,
                                        directory.resolve(build.system()),
                                        /* isSpread= */ false)));
                warmUp(sides.getLast(), warmUpSeconds);
            }
            if (measuresSpread) {
                sides.add(
                        new Side(
                                "spread",
                                QuorateBank.start(
                                        builds.getFirst(),
                                        directory.resolve("spread"),
                                        /* isSpread= */ true)));
                warmUp(sides.getLast(), warmUpSeconds);
            }
            sides.add(new Side("PostgreSQL " + postgres.version(), postgres));
            warmUp(sides.getLast(), warmUpSeconds / 10);
            measure(sides);
            print(sides, spec.commandLine().getOut());
            check(sides);
            return 0;
        } finally {
            for (Side side : sides) {
                if (side.bank() instanceof QuorateBank own) {
                    own.close();
                }
            }
            DurableFiles.deleteTree(directory);
        }
    }

    private static Duration durationOf(double seconds) {
        return Duration.ofMillis(Math.round(seconds * 1_000));
    }

    /// In several passes, since the JIT compiles again when another load begins.
    private static void warmUp(Side side, double seconds) throws IOException {
        List<BankLoad> turns =
                Comparison.alternating(List.of(BankLoad.values()), 5).stream()
                        .filter(side::runs)
                        .toList();
        for (BankLoad load : turns) {
            side.first()
                    .putIfAbsent(
                            load, side.bank().measure(load, durationOf(seconds / turns.size())));
        }
    }

    private void measure(List<Side> sides) throws IOException {
        for (int round = 0; round < rounds; round++) {
            for (BankLoad load : BankLoad.values()) {
                // the later one suffers from the flushes of the earlier one
                for (Side side : round % 2 == 0 ? sides : sides.reversed()) {
                    if (side.runs(load)) {
                        side.turns()
                                .computeIfAbsent(load, _ -> new ArrayList<>())
                                .add(side.bank().measure(load, durationOf(seconds)));
                    }
                }
            }
        }
    }

    private void print(List<Side> sides, PrintWriter out) {
        Side own = sides.getFirst();
        List<Side> others = sides.subList(1, sides.size());
        out.printf(
                "Calls per second and p99 in ms, as medians of %d rounds; \"cold\" is the first"
                        + " pass of the warm-up:%n%-24s %7s %9s %6s %9s",
                rounds, "load", "threads", own.name(), "p99", "cold");
        others.forEach(other -> out.printf(" %17s %6s %6s", other.name(), "p99", "ratio"));
        for (BankLoad load : BankLoad.values()) {
            out.printf(
                    Locale.ROOT,
                    "%n%-24s %7d %,9.0f %6.1f %,9.0f",
                    load.label,
                    load.threads,
                    own.median(load),
                    own.p99Millis(load),
                    Objects.requireNonNull(own.first().get(load)).callsPerSecond());
            others.stream()
                    .filter(other -> other.runs(load))
                    .forEach(other ->
                            out.printf(
                                    Locale.ROOT,
                                    " %,17.0f %6.1f %6.2f",
                                    other.median(load),
                                    other.p99Millis(load),
                                    own.median(load) / other.median(load)));
        }
        out.printf(
                Locale.ROOT,
                "%nA transfer within a slot reaches %.2f of an update, and a lock with its unlock"
                        + " %.2f of two updates.%n",
                own.median(BankLoad.TRANSFER_IN_SLOT) / own.median(BankLoad.UPDATE),
                2 * own.median(BankLoad.LOCK_ALONE) / own.median(BankLoad.UPDATE_ALONE));
        out.flush();
    }

    private void check(List<Side> sides) throws IOException {
        for (Side side : sides) {
            String difference = side.bank().check();
            if (!difference.isEmpty()) {
                throw new CommandFailure(
                        "The balances of %s are wrong: %s".formatted(side.name(), difference));
            }
        }
        spec.commandLine().getOut().println("All balances agree with the calls.");
    }
}

package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.bank.BankLoad;
import dev.quorate.bench.bank.BankSystem;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(
            names = "--baseline",
            paramLabel = "COMMAND",
            description = "The script quorate of an earlier build, to measure as well.")
    private @Nullable Path baseline;

    private BankBench() {}

    /// Runs the benchmark.
    public static void main(String[] args) {
        Bench.run(new BankBench(), args);
    }

    @Override
    public Integer call() throws IOException {
        options.requireValid(spec);
        List<QuorateBuild> builds = QuorateBuild.with(baseline);
        Path directory = Files.createTempDirectory("quorate-bench");
        try (var comparison =
                        new LoadComparison<BankLoad, BankSystem>(
                                List.of(BankLoad.values()), options);
                PostgresBank postgres = PostgresBank.start()) {
            for (QuorateBuild build : builds) {
                comparison.add(
                        build.system(),
                        QuorateBank.start(
                                build, directory.resolve(build.system()), /* isSpread= */ false));
            }
            if (options.measuresSpread) {
                comparison.add(
                        "spread",
                        QuorateBank.start(
                                builds.getFirst(),
                                directory.resolve("spread"),
                                /* isSpread= */ true));
            }
            comparison.addSql("PostgreSQL " + postgres.version(), postgres);
            comparison.measure();
            print(comparison, spec.commandLine().getOut());
            check(comparison.systems());
            return 0;
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private static void print(LoadComparison<BankLoad, ?> comparison, PrintWriter out) {
        comparison.print(out);
        out.printf(
                Locale.ROOT,
                "A transfer within a slot reaches %.2f of an update, and a lock with its unlock"
                        + " %.2f of two updates.%n",
                comparison.rateOf(BankLoad.TRANSFER_IN_SLOT) / comparison.rateOf(BankLoad.UPDATE),
                2
                        * comparison.rateOf(BankLoad.LOCK_ALONE)
                        / comparison.rateOf(BankLoad.UPDATE_ALONE));
        out.flush();
    }

    private void check(Map<String, BankSystem> systems) throws IOException {
        for (Map.Entry<String, BankSystem> one : systems.entrySet()) {
            String difference = one.getValue().check();
            if (!difference.isEmpty()) {
                throw new CommandFailure(
                        "The balances of %s are wrong: %s".formatted(one.getKey(), difference));
            }
        }
        spec.commandLine().getOut().println("All balances agree with the calls.");
    }
}

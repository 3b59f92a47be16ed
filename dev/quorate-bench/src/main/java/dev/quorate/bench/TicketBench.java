package dev.quorate.bench;

import dev.quorate.bench.load.LoadedSystem;
import dev.quorate.bench.tickets.TicketClient;
import dev.quorate.bench.tickets.TicketData;
import dev.quorate.bench.tickets.TicketLoad;
import dev.quorate.bench.tickets.TicketNode;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate bench tickets`: the screens of an application, beside PostgreSQL through JDBC.
@Command(
        name = "quorate bench tickets",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        sortOptions = false,
        description =
                "Runs the lists, counts, searches and writes of a ticket system on three nodes, and"
                        + " on PostgreSQL with two standbys and quorum commit.")
public final class TicketBench implements Callable<Integer> {
    private static final int TENANTS_MAX = 1_000_000;
    private static final int NOTE_BYTES_MAX = 32 << 10;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--tenants", paramLabel = "N", description = "Each has 200 tickets.")
    private int tenants = 1_000;

    @Option(names = "--note", paramLabel = "BYTES", description = "Makes each ticket larger.")
    private int noteBytes;

    private TicketBench() {}

    /// Runs the benchmark.
    public static void main(String[] args) {
        Bench.run(new TicketBench(), args);
    }

    @Override
    public Integer call() throws IOException {
        options.requireValid(spec);
        if (tenants < 1 || tenants > TENANTS_MAX || noteBytes < 0 || noteBytes > NOTE_BYTES_MAX) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--tenants must be 1 to %d, and --note 0 to %d"
                            .formatted(TENANTS_MAX, NOTE_BYTES_MAX));
        }
        TicketData data = new TicketData(tenants, noteBytes);
        Path directory = Files.createTempDirectory("quorate-bench");
        try (var comparison =
                        new LoadComparison<TicketLoad, LoadedSystem<TicketLoad>>(
                                List.of(TicketLoad.values()), options);
                PostgresTickets postgres = PostgresTickets.start(data)) {
            comparison.add(
                    QuorateBuild.CURRENT.system(),
                    start(data, directory.resolve("compact"), /* isSpread= */ false));
            if (options.measuresSpread) {
                comparison.add(
                        "spread", start(data, directory.resolve("spread"), /* isSpread= */ true));
            }
            comparison.addSql("PostgreSQL " + postgres.sessions().version(), postgres);
            comparison.measure();
            comparison.print(spec.commandLine().getOut());
            return 0;
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    static LoadedSystem<TicketLoad> start(TicketData data, Path directory, boolean isSpread)
            throws IOException {
        List<String> sizes =
                List.of(Integer.toString(data.tenants()), Integer.toString(data.noteBytes()));
        return ApplicationProcesses.<TicketLoad>start(
                QuorateBuild.CURRENT,
                new ApplicationProcesses.Application(TicketNode.class, TicketClient.class, sizes),
                directory,
                isSpread);
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.JournalTable;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.JournalReport;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate journal`: shows and verifies a node's journal, without changing it.
@Command(
        name = "journal",
        description = {
            "Inspects the journal of a node without changing it.",
            "The journal of a running node may seem to have an incomplete record at its end.",
        })
public final class JournalCommand implements Runnable {
    /// Exit code for a journal that is readable but damaged.
    private static final int DAMAGED = 3;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    /// The journal and the output format.
    static final class Options {
        @SuppressWarnings("NullAway.Init") // set by picocli
        @Option(
                names = "--dir",
                required = true,
                paramLabel = "DIR",
                description = "Directory of the node, or of its journal.")
        private Path directory;

        @Option(
                names = {"-o", "--output"},
                paramLabel = "FORMAT",
                description = "table (default) or json.")
        private Format format = Format.TABLE;
    }

    /// Output format.
    enum Format {
        TABLE,
        JSON
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing subcommand: journal verify, stats, or dump");
    }

    @Command(
            name = "verify",
            description = {
                "Reads every record, as the node does when it starts, and reports damage.",
                "Exit code 0 if the journal is intact, 3 if it is damaged.",
            })
    int verify(@Mixin Options options) {
        JournalReport report = read(options, JournalReport::of);
        JournalTable.Verdict verdict = JournalTable.verdict(report);
        print(options, verdict, JournalTable.of(verdict));
        return report.damages().isEmpty() ? 0 : DAMAGED;
    }

    @Command(
            name = "stats",
            description = "Shows the segments, and how much of them each group uses.")
    int stats(@Mixin Options options) {
        JournalTable.Stats stats = JournalTable.stats(read(options, JournalReport::of));
        print(options, stats, JournalTable.of(stats));
        return 0;
    }

    @Command(
            name = "dump",
            description = {
                "Shows every record that can be read, in the order of writing.",
                "The content of entries is not shown, only its length.",
            })
    int dump(@Mixin Options options) {
        PrintWriter out = spec.commandLine().getOut();
        Consumer<JournalReport.Line> print =
                line ->
                        out.println(
                                options.format == Format.JSON
                                        ? JournalTable.json(line)
                                        : JournalTable.of(line));
        read(
                options,
                disk -> {
                    JournalReport.dump(disk, print);
                    return 0;
                });
        out.flush();
        return 0;
    }

    private void print(Options options, Object json, String table) {
        PrintWriter out = spec.commandLine().getOut();
        switch (options.format) {
            case JSON -> out.println(ReportJson.write(json));
            case TABLE -> out.print(table);
        }
        out.flush();
    }

    /// Reads a result from a journal's files.
    private interface Reading<T> {
        T from(FileDisk disk);
    }

    private static <T> T read(Options options, Reading<T> reading) {
        Path inner = options.directory.resolve("journal");
        Path journal = Files.isDirectory(inner) ? inner : options.directory;
        if (!Files.isDirectory(journal)) {
            throw new CommandFailure(
                    "There is no directory " + journal + ". Is --dir a node's directory?");
        }
        try (FileDisk disk = FileDisk.readOnly(journal)) {
            return reading.from(disk);
        } catch (StorageFailure failure) {
            throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
        }
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.DebugBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate debug`: collects what explains a problem.
@Command(
        name = "debug",
        description = "Collects what explains a problem.",
        subcommands = DebugCommand.Bundle.class)
public final class DebugCommand implements Runnable {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: debug bundle");
    }

    /// `quorate debug bundle`.
    @Command(
            name = "bundle",
            description = {
                "Writes a ZIP file for a bug report: of each node its status, versions, settings,"
                        + " metrics, decisions, slow commands, stacks of its threads, the list of"
                        + " its files, and the end of its log.",
                "Keys, tokens, passwords and users' data are left out; the file README.txt in it"
                        + " has the details.",
                "One node collects from all; this needs the role operator. Nodes that do not run"
                        + " are included with their files if --dir leads to them.",
            })
    static final class Bundle implements Callable<Integer> {
        private static final DateTimeFormatter STAMP =
                DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

        @Mixin private AdminOptions options = new AdminOptions();

        @Option(
                names = "--file",
                paramLabel = "FILE",
                description = "The new file (default: quorate-debug-TIME.zip in this directory).")
        private @Nullable Path file;

        /// What was written.
        ///
        /// @param nodes the nodes in it, as directories of the archive
        /// @param missing what could not be read, with the causes
        record Written(String file, List<String> nodes, List<String> missing) {}

        @Override
        public Integer call() throws IOException {
            String name = "quorate-debug-" + STAMP.format(Instant.now());
            Path target = file == null ? Path.of(name + ".zip") : file;
            if (Files.exists(target)) {
                throw new CommandFailure(target + " exists already: name another --file.");
            }
            DebugBundle bundle = DebugBundle.collect(options.nodes());
            bundle.write(target, name);
            Written written = new Written(target.toString(), bundle.nodes(), bundle.missing());
            StringBuilder text = new StringBuilder();
            text.append("Written: ").append(target).append(", with ");
            text.append(String.join(", ", bundle.nodes())).append(".\n");
            bundle.missing().forEach(one -> text.append("missing: ").append(one).append('\n'));
            text.append("README.txt in it lists what it contains. Look through it before you");
            text.append(" publish it: it has host names and addresses.\n");
            options.print(written, text.toString());
            return 0;
        }
    }
}

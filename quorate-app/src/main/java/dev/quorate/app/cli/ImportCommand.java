package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.redisdata.RedisEndpoint;
import dev.quorate.app.redisdata.RedisImport;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate import`: copies the keys of Redis into a cluster.
@Command(
        name = "import",
        description = {
            "Copies the keys of an RDB file or of a running Redis into a cluster, and compares"
                    + " them.",
            "Nothing is written before the whole snapshot is verified. Exit code 3: something does"
                    + " not fit or differs.",
        })
public final class ImportCommand implements Callable<Integer> {
    /// Exit code of a command that has worked and found a problem.
    static final int PROBLEM_FOUND = 3;

    @Parameters(
            paramLabel = "SOURCE",
            description =
                    "An RDB file, plain or in gzip; or redis://HOST:PORT, with TLS"
                            + " rediss://HOST:PORT.")
    private String source = "";

    @Option(
            names = "--to",
            paramLabel = "URL",
            description =
                    "The port redis.plain of a node: HOST:PORT, with TLS rediss://HOST:PORT."
                            + " Required, except for a dry run.")
    private @Nullable String target;

    @Option(names = "--dry-run", description = "Lists what would not fit, and writes nothing.")
    private boolean isDryRun;

    @Option(
            names = "--replace",
            description =
                    "Accepts a target that has keys: overwrites those of the same name, and keeps"
                            + " the others.")
    private boolean replaces;

    @Option(names = "--skip-unfit", description = "Leaves out what does not fit.")
    private boolean skipsUnfit;

    @Option(
            names = "--follow",
            description =
                    "Goes on copying the changes of a running Redis until the cut-over: Enter, or"
                            + " --cut-over-file.")
    private boolean follows;

    @Option(
            names = "--cut-over-file",
            paramLabel = "FILE",
            description = "With --follow: cuts over when this file appears.")
    private @Nullable Path cutOverFile;

    @Option(
            names = "--temp-dir",
            paramLabel = "DIR",
            description =
                    "Holds the snapshot of a running Redis meanwhile (default: that of the"
                            + " system).")
    private Path directory = Path.of(System.getProperty("java.io.tmpdir"));

    @Mixin private SourceSecretOptions sourceSecrets = new SourceSecretOptions();

    @Mixin private TargetSecretOptions targetSecrets = new TargetSecretOptions();

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        boolean isServer = isAddress(source);
        require(target != null || isDryRun, "Missing --to, the plain Redis port of a node");
        require(isServer || !follows, "--follow needs a running Redis: redis://HOST:PORT");
        require(follows || cutOverFile == null, "--cut-over-file needs --follow");
        RedisImport.CutOver cutOver = follows ? cutOver() : null;
        RedisImport run =
                new RedisImport(
                        new RedisImport.Options(
                                target == null
                                        ? null
                                        : RedisEndpoint.parse(
                                                target,
                                                targetSecrets.files(spec.commandLine().getErr())),
                                isDryRun,
                                replaces,
                                skipsUnfit),
                        spec.commandLine().getOut());
        if (!isServer) {
            return run.fromFile(Path.of(source)) ? 0 : PROBLEM_FOUND;
        }
        if (!Files.isDirectory(directory)) {
            throw new CommandFailure(directory + " is not a directory: give one with --temp-dir.");
        }
        RedisEndpoint redis =
                RedisEndpoint.parse(source, sourceSecrets.files(spec.commandLine().getErr()));
        return run.fromServer(redis, directory, cutOver) ? 0 : PROBLEM_FOUND;
    }

    private static boolean isAddress(String text) {
        return text.contains("://") || (text.matches(".+:[0-9]+") && !Files.exists(Path.of(text)));
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    private RedisImport.CutOver cutOver() {
        Path file = cutOverFile;
        if (file == null) {
            require(
                    isDryRun || hasTerminal(),
                    "Without a terminal, --follow needs --cut-over-file");
            return ImportCommand::awaitEnter;
        }
        if (Files.exists(file)) {
            throw new CommandFailure(
                    file + " exists already: delete it, and create it at the cut-over.");
        }
        return out -> {
            announce(out, "create " + file);
            return () -> Files.exists(file);
        };
    }

    @SuppressWarnings("SystemConsoleNull") // it is null without a terminal again since JDK 25
    private static boolean hasTerminal() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    private static BooleanSupplier awaitEnter(PrintWriter out) {
        var _ = takeInput(); // Enter during the load is no cut-over
        announce(out, "press Enter");
        return ImportCommand::takeInput;
    }

    /// Whether a line was entered since the last call.
    private static boolean takeInput() {
        try {
            return System.in.readNBytes(System.in.available()).length > 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void announce(PrintWriter out, String action) {
        out.println("Following Redis. To cut over, stop all writes to it, then " + action + ".");
        out.flush();
    }
}

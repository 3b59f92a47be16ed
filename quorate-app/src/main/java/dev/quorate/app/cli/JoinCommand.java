package dev.quorate.app.cli;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.app.PrivateFiles;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DirectoryLock;
import dev.quorate.app.cluster.EngineKind;
import dev.quorate.app.cluster.TextInput;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.transport.EnrolmentRefused;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.internal.types.SecretText;
import dev.quorate.node.Joiner;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.transport.JoinToken;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate join`: prepares a directory for a new node of an existing cluster.
@Command(
        name = "join",
        description = {
            "Adds a new node to a cluster with a join token (`quorate token create`): verifies the"
                    + " cluster's CA by the token before sending anything, creates a key, and"
                    + " gets a certificate for it.",
            "If it is interrupted, run it again to finish, or cancel with `--cancel`. Afterwards,"
                    + " start the node with `quorate start --dir DIR`.",
        })
public final class JoinCommand implements Callable<Integer> {
    private static final int TOKEN_BYTES_MAX = 16 * 1024;
    private static final Duration PAUSE = Duration.ofMillis(500);

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "The directory of the new node.")
    private Path directory = Path.of("");

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description =
                    "The join token. Other users may see it in the list of processes: prefer"
                            + " --token-file, or QUORATE_TOKEN.")
    private @Nullable String token;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with the join token; - for standard input.")
    private @Nullable String tokenFile;

    @Option(
            names = "--links",
            paramLabel = "HOST:PORT",
            description = "Listen address for peers (UDP; TCP for certificates).")
    private String links = "";

    @Option(
            names = "--redis",
            paramLabel = "HOST:PORT",
            description = "Listen address for Redis clients (default: none).")
    private String redis = "";

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "Listen address of the admin interface (default: none).")
    private String admin = "";

    @Option(
            names = "--engine",
            defaultValue = "rocksdb",
            description = "rocksdb or memory (default: ${DEFAULT-VALUE}).")
    private EngineKind engine = EngineKind.ROCKSDB;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Further setting for its quorate.toml; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "Label for the placement of replicas, such as zone=a; repeatable.")
    private Map<String, String> labels = new LinkedHashMap<>();

    @Option(
            names = "--timeout",
            defaultValue = "1m",
            paramLabel = "DURATION",
            description = "How long to try to reach the cluster (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ofMinutes(1);

    @Option(names = "--cancel", description = "Cancels an unfinished join and deletes its key.")
    private boolean cancel;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (default) or json.")
    private AdminOptions.Format format = AdminOptions.Format.TABLE;

    @Override
    public Integer call() throws IOException {
        Path absolute = directory.toAbsolutePath().normalize();
        new NodeDirectory(absolute).create();
        String refusal = "The node in " + absolute + " is running, or another `quorate join` is.";
        try (DirectoryLock _ = DirectoryLock.take(absolute, "node.lock", refusal)) {
            PrintWriter out = spec.commandLine().getOut();
            if (cancel) {
                out.println(
                        Joiner.cancel(absolute)
                                ? "The join was cancelled."
                                : "There was no unfinished join in " + absolute + ".");
            } else {
                out.println(report(join(plan(absolute)), absolute));
            }
            out.flush();
            return 0;
        } catch (ConfigRefused | StartRefused e) {
            throw new CommandFailure(e.getMessage() + ".", e);
        }
    }

    /// The new node in JSON.
    private record Node(String clusterId, long nodeId, String directory) {}

    private String report(Joiner.Joined joined, Path absolute) {
        String cluster = joined.cluster().toString();
        long node = joined.node().value();
        return switch (format) {
            case JSON -> ReportJson.write(new Node(cluster, node, absolute.toString()));
            case TABLE ->
                    "Joined cluster %s as node %d. Start it with:%n  quorate start --dir %s"
                            .formatted(cluster, node, PrintableText.shellWord(absolute.toString()));
        };
    }

    private Joiner.Plan plan(Path absolute) throws IOException {
        Map<String, String> all = new LinkedHashMap<>(settings);
        all.put("engine.kind", engine.toString());
        try {
            return new Joiner.Plan(absolute, token(), links, redis, admin, all, labels);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("The node has not joined: " + e.getMessage() + ".", e);
        }
    }

    private JoinToken token() throws IOException {
        String text = token;
        if (text == null && tokenFile != null) {
            PrivateFiles.warnIfShared(Path.of(tokenFile), spec.commandLine().getErr());
            text =
                    tokenFile.equals("-")
                            ? TextInput.decode(
                                    "The standard input", System.in.readNBytes(TOKEN_BYTES_MAX))
                            : TextInput.read(Path.of(tokenFile));
        }
        if (text == null) {
            text = System.getenv("QUORATE_TOKEN");
        }
        if (text == null) {
            throw new CommandFailure(
                    "A join token is required: --token-file, --token or QUORATE_TOKEN. Create one"
                            + " on a node of the cluster with `quorate token create`.");
        }
        return JoinToken.parse(String.join("\n", SecretText.withoutComments(text)));
    }

    /// Retries until the node has joined, the cluster refuses it for good, or the timeout has
    /// passed.
    private Joiner.Joined join(Joiner.Plan plan) {
        long untilNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return Joiner.join(plan);
            } catch (IOException e) {
                boolean never = e instanceof EnrolmentRefused no && no.retry() == Retry.NEVER;
                if (never || System.nanoTime() - untilNanos >= 0 || paused()) {
                    throw new CommandFailure(
                            "The node has not joined: "
                                    + e.getMessage()
                                    + (never
                                            ? ". Cancel this join with --cancel."
                                            : ". Run the same command again to continue."),
                            e);
                }
            }
        }
    }

    /// @return whether the pause was interrupted
    private static boolean paused() {
        try {
            return new CountDownLatch(1).await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.ProgressBar;
import dev.quorate.app.output.ProgressBar.Progress;
import dev.quorate.internal.admin.files.FileErrors;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.BackupsService;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.backups.jobs.BackupProgress;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate backup`: writes the state of the whole cluster at one moment to a directory.
@Command(
        name = "backup",
        description = {
            "Writes all data, as it is at one moment, to a new directory in DIRECTORY. What the"
                    + " latest backup there has, too, is not stored again.",
            "Clients go on; their writes wait for a moment. The node that is asked writes the files"
                    + " on its own machine.",
            "With --continuous it then archives all later changes there, so that any moment can be"
                    + " restored.",
        })
public final class BackupCommand implements Callable<Integer> {
    private static final long PAUSE_NANOS = 200_000_000;

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "0..1",
            description =
                    "A directory for backups, or s3://BUCKET/PREFIX. Only --cancel needs none.")
    private String target = "";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "Encrypts with the first key in this file, which every node that writes needs"
                            + " at this path. `openssl rand -hex 32` makes a key.")
    private @Nullable String keyFile;

    @Option(
            names = "--cancel",
            description =
                    "Ends the backup that any node is writing, and leaves no files. Exit code 1 if"
                            + " there is none.")
    private boolean cancels;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(names = "--continuous", description = "Also archives all later changes, until --stop.")
    private boolean isContinuous;

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            description =
                    "Makes the cluster repeat the backup at this interval, such as 6h or 1d, until"
                            + " --stop.")
    private @Nullable Duration every;

    @Option(
            names = "--keep",
            paramLabel = "N",
            description =
                    "After each backup, reads it back and deletes all but the latest N in"
                            + " DIRECTORY. Renamed backups stay.")
    private @Nullable Integer keep;

    @Option(
            names = "--stop",
            description =
                    "Ends the archive of changes and the schedule; takes no backup. Waits until all"
                            + " acknowledged writes can be restored, and fails otherwise.")
    private boolean stops;

    @Option(
            names = "--force",
            description = "With --stop: ends the archive although writes are not in it.")
    private boolean forces;

    @Override
    public Integer call() {
        if (cancels) {
            return cancel(options, AdminApi.BACKUP_CANCEL);
        }
        requireDirectory(spec);
        if (forces && !stops) {
            throw new ParameterException(spec.commandLine(), "--force needs --stop.");
        }
        TargetAddress address = address(spec, target, keyFile);
        String path = address.location();
        BackupTarget body =
                new BackupTarget(
                        path,
                        keep,
                        every == null ? null : every.toString(),
                        keyFile == null ? null : address.keyFile(),
                        forces ? true : null);
        if (stops) {

            Done done =
                    options.first((client, node) -> client.call(node, AdminApi.ARCHIVE_STOP, body));
            options.print(done, done.done() + "\n");
            return 0;
        }
        return run(
                options, isContinuous ? AdminApi.ARCHIVE_START : AdminApi.BACKUP_TAKE, body, path);
    }

    static int cancel(AdminOptions options, AdminRoute<NoFields, Done> route) {
        Done done = options.first((client, node) -> client.call(node, route));
        options.print(done, done.done() + "\n");
        return 0;
    }

    /// Only `--cancel` needs no directory.
    static void requireDirectory(CommandSpec spec) {
        if (!spec.commandLine().getParseResult().hasMatchedPositional(0)) {
            throw new ParameterException(
                    spec.commandLine(), "Missing required parameter: 'DIRECTORY'");
        }
    }

    /// The location and the key file as the node needs them.
    static TargetAddress address(CommandSpec spec, String location, @Nullable String keyFile) {
        try {
            if (keyFile != null && keyFile.isBlank()) {
                throw new IllegalArgumentException(
                        "--key-file is empty: name a file, or leave the option out.");
            }
            return TargetAddress.parse(location, keyFile).absolute();
        } catch (IllegalArgumentException invalid) {
            String cause =
                    Objects.requireNonNullElse(
                            FileErrors.sentence(invalid), String.valueOf(invalid.getMessage()));
            throw new ParameterException(spec.commandLine(), cause, invalid);
        }
    }

    /// Starts a job on the first node that answers, and waits for its end.
    ///
    /// @param path the directory in the request
    static <Q> int run(AdminOptions options, AdminRoute<Q, Done> route, Q body, String path) {
        AdminEndpoint node =
                options.first((client, endpoint) -> {
                    String begun = client.call(endpoint, route, body).done();
                    int warning = begun.indexOf(". " + BackupsService.WARNING);
                    if (warning >= 0) {
                        options.errors().println(begun.substring(warning + 2));
                    }
                    return endpoint;
                });
        try (AdminClient client = new AdminClient()) {
            BackupProgress progress = client.call(node, AdminApi.BACKUPS);
            try (ProgressBar bar = new ProgressBar(options.errors())) {
                while (progress.isRunning()) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                    progress = client.call(node, AdminApi.BACKUPS);
                    if (ProgressBar.isTerminal() && !options.isJson()) {
                        bar.show(
                                new Progress(
                                        progress.vshards(),
                                        VShardId.COUNT,
                                        "%,d MiB".formatted(progress.bytes() >> 20)),
                                System.nanoTime());
                    }
                }
            }
            if (!progress.directory().equals(path)) {
                throw new CommandFailure(
                        "The node has restarted meanwhile, or has begun another job, so the result"
                                + " is not known. Repeat the command.");
            }
            if (progress.state().equals("failed")) {
                throw new CommandFailure(progress.sentence());
            }
            options.print(progress, progress.sentence() + "\n");
            return 0;
        } catch (IOException lost) {
            throw new CommandFailure(
                    "The node that does the work does not answer any more: " + lost.getMessage(),
                    lost);
        }
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.RestoreSource;
import dev.quorate.internal.backups.jobs.BackupReport;
import dev.quorate.internal.backups.jobs.RestorePoint;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.node.config.TimeText;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate restore`: loads a backup into a cluster without data.
@Command(
        name = "restore",
        description = {
            "Loads a backup and the archived changes after it into a cluster without data, which"
                    + " may have another number of nodes and groups.",
            "All checksums are verified first. The cluster must be new, or emptied.",
        })
public final class RestoreCommand implements Callable<Integer> {
    private static final String USERS =
            "If the backup has users or passwords that you have revoked since, they may be valid"
                    + " again. Check `quorate user list` and `ACL LIST`.";

    @Mixin private AdminOptions options = new AdminOptions();
    @Mixin private Confirmation confirmation = new Confirmation();

    @Parameters(
            paramLabel = "DIRECTORY",
            arity = "0..1",
            description =
                    "A backup, or a directory for backups of which the latest one is taken; on the"
                            + " machine of the node that is asked, or s3://BUCKET/PREFIX.")
    private String source = "";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The keys of encrypted backups, on the same machine.")
    private @Nullable String keyFile;

    @Option(
            names = "--cancel",
            description =
                    "Ends an incomplete restore. vShards that were not loaded yet are empty"
                            + " afterwards.")
    private boolean cancels;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--verify",
            description =
                    "Verifies the backup, or all in the directory, on this machine, and restores"
                            + " nothing.")
    private boolean onlyVerifies;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = PointConverter.class,
            description =
                    "Restores this moment from the archived changes, such as 2026-01-05T14:02:59Z"
                        + " or -10m. Without a zone: in that of this machine. `backup` takes only"
                        + " the backup, and `latest` all archived changes. Default: `latest`; a"
                        + " single backup beside an archive needs this option.")
    private @Nullable RestorePoint point;

    /// Reads a time, `backup` or `latest`.
    static final class PointConverter implements ITypeConverter<RestorePoint> {
        @Override
        public RestorePoint convert(String text) {
            return switch (text.strip().toLowerCase(Locale.ROOT)) {
                case RestorePoint.BACKUP -> new RestorePoint.LastBackup();
                case RestorePoint.LATEST -> new RestorePoint.Latest();
                default ->
                        new RestorePoint.At(
                                IdConverters.converted(() -> new TimeText().parse(text)));
            };
        }
    }

    @Override
    public Integer call() throws IOException {
        if (cancels) {
            confirmation.require("Cancel the restore, and leave its other vShards empty?");
            return BackupCommand.cancel(options, AdminApi.RESTORE_CANCEL);
        }
        BackupCommand.requireDirectory(spec);
        TargetAddress address = BackupCommand.address(spec, source, keyFile);
        if (onlyVerifies) {
            verify(TargetAddress.parse(source, keyFile));
            return 0;
        }
        String time =
                switch (point) {
                    case null -> null;
                    case RestorePoint.LastBackup _ -> RestorePoint.BACKUP;
                    case RestorePoint.Latest _ -> RestorePoint.LATEST;
                    case RestorePoint.At(Instant moment) -> moment.toString();
                };
        RestoreSource body =
                new RestoreSource(
                        address.location(), time, keyFile == null ? null : address.keyFile());
        int status = BackupCommand.run(options, AdminApi.RESTORE, body, address.location());
        options.errors().println(USERS);
        options.errors().flush();
        reportPause();
        return status;
    }

    private void reportPause() {
        try {
            options.errors()
                    .print(
                            OutboxCommand.pauseIn(
                                    options.first(
                                            (client, node) -> client.call(node, AdminApi.OUTBOX))));
            options.errors().flush();
        } catch (CommandFailure _) {
            // only a note is lost, which `quorate outbox` shows too
        }
    }

    private void verify(TargetAddress address) throws IOException {
        BackupReport report =
                BackupReport.of(address, point == null ? new RestorePoint.Latest() : point);
        options.print(
                report.intact(),
                report.lines().stream().map(line -> line + "\n").collect(Collectors.joining()));
        if (!report.problems().isEmpty()) {
            throw new CommandFailure(String.join("\n", report.problems()));
        }
    }
}

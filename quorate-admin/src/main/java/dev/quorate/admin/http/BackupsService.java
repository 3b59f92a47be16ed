package dev.quorate.admin.http;

import dev.quorate.admin.backup.BackupJobs;
import dev.quorate.admin.backup.RestorePoint;
import dev.quorate.admin.http.SecurityDocument.Done;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/// Backups over HTTP. They are written and read by the node, on its own machine.
///
/// ```text
/// GET  /v1/backups                                       progress
/// POST /v1/backups/take {"directory": "/backups"}      POST …/restore {"directory", "at"}
/// POST /v1/backups/archive {"directory"}                 POST …/stop {"directory"}
/// POST /v1/backups/cancel                                POST …/cancel-restore
/// ```
public final class BackupsService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/backups";

    private final BackupJobs jobs;

    public BackupsService(BackupJobs jobs) {
        this.jobs = jobs;
    }

    /// The body of a request.
    ///
    /// @param at moment to restore, such as `2026-01-05T14:02:59Z`, or `latest`; null for that of
    ///   the backup
    record Target(@Nullable String directory, @Nullable String at) {
        Path path() throws IOException {
            if (directory == null || directory.isBlank()) {
                throw new IOException("\"directory\" is missing.");
            }
            return Path.of(directory);
        }

        RestorePoint point() throws IOException {
            try {
                return switch (at) {
                    case null -> new RestorePoint.LastBackup();
                    case RestorePoint.LATEST -> new RestorePoint.Latest();
                    default -> new RestorePoint.At(Instant.parse(at));
                };
            } catch (DateTimeParseException invalid) {
                throw new IOException("\"at\" is no time such as 2026-01-05T14:02:59Z.", invalid);
            }
        }
    }

    @Override
    public void routing(HttpRules rules) {
        rules.get(
                        "/",
                        (_, response) ->
                                ChangeHandler.send(response, Status.OK_200, jobs.progress()))
                .post("/take", new ChangeHandler((_, body) -> start(body, jobs::backup, "backup")))
                .post(
                        "/archive",
                        new ChangeHandler((_, body) -> start(body, jobs::archive, "backup")))
                .post("/cancel", new ChangeHandler((_, _) -> cancelBackup()))
                .post("/cancel-restore", new ChangeHandler((_, _) -> cancelRestore()))
                .post("/stop", new ChangeHandler((_, body) -> stop(body)))
                .post("/restore", new ChangeHandler((_, body) -> restore(body)));
    }

    private interface Job {
        void start(Path directory) throws IOException;
    }

    private Done restore(String body) throws IOException {
        RestorePoint point = ReportJson.read(body, Target.class).point();
        return start(body, directory -> jobs.restore(directory, point), "restore");
    }

    private Done cancelBackup() {
        jobs.cancelBackup();
        return new Done("The backup is cancelled.");
    }

    private Done cancelRestore() {
        jobs.cancelRestore();
        return new Done(
                "The restore is cancelled. vShards that were loaded keep their keys; in the store,"
                        + " FLUSHALL removes them.");
    }

    private Done stop(String body) throws IOException {
        Path directory = ReportJson.read(body, Target.class).path();
        jobs.stopArchive(directory);
        return new Done("Changes are not archived any more: " + directory + ".");
    }

    private static Done start(String body, Job job, String kind) throws IOException {
        Path directory = ReportJson.read(body, Target.class).path();
        job.start(directory);
        return new Done("The " + kind + " has begun: " + directory + ".");
    }
}

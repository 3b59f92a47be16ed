package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminRequests.RestoreSource;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.backups.archive.BackupSchedule;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.jobs.RestorePoint;
import dev.quorate.internal.backups.objects.TargetAddress;
import java.io.IOException;
import java.time.Duration;

/// Backups over HTTP. They are written and read by the node, on its own machine.
public final class BackupsService implements HttpService {
    /// Begins the part of a reply that a command shows while the job runs.
    public static final String WARNING = "Warning:";

    private final BackupJobs jobs;

    public BackupsService(BackupJobs jobs) {
        this.jobs = jobs;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.BACKUPS.serve(rules, () -> jobs.progress());
        AdminApi.BACKUP_TAKE.serve(rules, (_, body) -> take(body, jobs::backup));
        AdminApi.ARCHIVE_START.serve(rules, (_, body) -> take(body, jobs::archive));
        AdminApi.ARCHIVE_STOP.serve(
                rules, (_, body) -> stop(body.address(), Boolean.TRUE.equals(body.force())));
        AdminApi.BACKUP_CANCEL.serve(rules, (_, _) -> cancelBackup());
        AdminApi.RESTORE.serve(rules, (_, body) -> restore(body));
        AdminApi.RESTORE_CANCEL.serve(rules, (_, _) -> cancelRestore());
    }

    private interface Job {
        void start(TargetAddress directory) throws IOException;
    }

    private interface Backup {
        void start(TargetAddress directory, int keep) throws IOException;
    }

    private Done take(BackupTarget body, Backup backup) throws IOException {
        int keep = body.kept();
        Duration interval = body.interval();
        BackupSchedule before = jobs.schedule();
        if (interval != null) {
            jobs.schedule(body.address(), interval, keep);
        }
        Done begun = start(body.address(), directory -> backup.start(directory, keep), "backup");
        BackupSchedule now = jobs.schedule();
        return before == null || now == null || before.command().equals(now.command())
                ? begun
                : new Done(
                        "%s %s a cluster has one schedule, so this one replaces `%s`."
                                .formatted(begun.done(), WARNING, before.command()));
    }

    private Done restore(RestoreSource body) throws IOException {
        RestorePoint point = body.point();
        return start(body.address(), directory -> jobs.restore(directory, point), "restore");
    }

    private Done cancelBackup() {
        jobs.cancelBackup();
        return new Done("The backup is cancelled.");
    }

    private Done cancelRestore() {
        jobs.cancelRestore();
        return new Done(
                "The restore is cancelled. vShards that were loaded keep their keys; in"
                        + " the store, FLUSHALL removes them.");
    }

    private Done stop(TargetAddress directory, boolean forces) throws IOException {
        String restorable = jobs.stopArchive(directory, forces);
        return new Done(
                "Changes are not archived any more, and no backups are scheduled: "
                        + directory
                        + "."
                        + restorable);
    }

    private static Done start(TargetAddress directory, Job job, String kind) throws IOException {

        job.start(directory);
        return new Done("The " + kind + " has begun: " + directory + ".");
    }
}

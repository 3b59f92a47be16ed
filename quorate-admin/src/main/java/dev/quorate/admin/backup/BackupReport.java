package dev.quorate.admin.backup;

import dev.quorate.node.backup.BackupFailed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The result of verifying all backups and archived changes in a directory.
///
/// @param intact the backups that can be restored
/// @param lines what can be restored, for the operator
/// @param problems everything that is incomplete, damaged or ambiguous
public record BackupReport(
        List<BackupDirectory.Content> intact, List<String> lines, List<String> problems) {
    static final String NO_USERS =
            "Warning: an earlier release wrote this backup, without users and passwords. Unless the"
                + " new cluster has its own, every client can read the keys: create them with ACL"
                + " SETUSER and `quorate user add`.";

    /// Reads all files, and continues after a problem.
    ///
    /// @param directory with backups, or a backup
    /// @param point must be restorable, too
    public static BackupReport of(Path directory, RestorePoint point) throws IOException {
        BackupReport report =
                new BackupReport(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Path one : BackupDirectory.incomplete(directory)) {
            report.problems.add(one + " is incomplete: copy it again, or delete it");
        }
        for (Path one : UnfinishedBackup.abandoned(directory)) {
            report.problems.add(
                    one + " is incomplete: its node was stopped; the next backup deletes it");
        }
        for (BackupDirectory backup : BackupDirectory.in(directory)) {
            report.verify(backup);
        }
        try {
            for (ArchivedMoments.Span span : ArchivedMoments.in(directory, report.problems::add)) {
                report.lines.add("With --at: any moment from %s.".formatted(span));
            }
            BackupDirectory.requireOneCluster(directory);
            if (point instanceof RestorePoint.At(Instant typed)) {
                Instant moment = ArchivedMoments.meantBy(directory, typed);
                report.lines.add(
                        "%s needs the backup %s."
                                .formatted(
                                        moment,
                                        ArchivedMoments.backupFor(directory, moment).path()));
            }
        } catch (BackupFailed failed) {
            report.problems.add(String.valueOf(failed.getMessage()));
        }
        return report;
    }

    private void verify(BackupDirectory backup) {
        try {
            BackupDirectory.Content content = backup.verified();
            String warning = backup.users(content) == null ? " " + NO_USERS : "";
            intact.add(content);
            lines.add(
                    "%s is complete: %s, as of %s. Cluster: %s.%s"
                            .formatted(
                                    backup.path(),
                                    backup.summary(content),
                                    content.time(),
                                    content.cluster(),
                                    warning));
        } catch (BackupFailed damaged) {
            problems.add(String.valueOf(damaged.getMessage()));
        } catch (IOException unreadable) {
            problems.add(backup.path() + " cannot be read: " + unreadable);
        }
    }
}

package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.ObjectDrafts;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.node.runtime.SystemScheduler;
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
        List<StoredBackup.Content> intact, List<String> lines, List<String> problems) {
    static final String NO_USERS =
            "Warning: an earlier release wrote this backup, without users and passwords. Unless the"
                + " new cluster has its own, every client can read the keys: create them with ACL"
                + " SETUSER and `quorate user add`.";

    /// Reads all files, and continues after a problem.
    ///
    /// @param location with backups, or a backup
    /// @param point must be restorable, too
    public static BackupReport of(TargetAddress location, RestorePoint point) throws IOException {
        BackupReport report =
                new BackupReport(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        try {
            BackupCatalog directory =
                    BackupCatalog.at(location)
                            .through(
                                    new RequestRetries(
                                                    SystemScheduler.INSTANCE,
                                                    ArchiveTiming.DEFAULT.retryLimit())
                                            ::around);
            report.addIncomplete(directory);
            List<String> damaged = new ArrayList<>();
            for (BackupCatalog.Entry one : directory.all()) {
                int before = report.intact.size();
                report.verify(one.backup());
                if (report.intact.size() == before && one.description() != null) {
                    damaged.add(one.description().id());
                }
            }
            report.addSpans(ArchivedMoments.in(directory, damaged, report.problems::add));
            directory.requireOneCluster();
            if (point instanceof RestorePoint.At(Instant typed)) {
                Instant moment = ArchivedMoments.meantBy(directory, typed);
                report.lines.add(
                        "%s needs the backup %s."
                                .formatted(
                                        moment,
                                        ArchivedMoments.backupFor(directory, moment, damaged)));
            }
        } catch (BackupFailed failed) {
            report.problems.add(String.valueOf(failed.getMessage()));
        } catch (IOException unreachable) {
            if (!location.isBucket()) {
                throw unreachable;
            }
            report.problems.add(String.valueOf(unreachable.getMessage()));
        }
        return report;
    }

    /// Folders that look like backups and are none, except those that a node is writing or will
    /// delete.
    static List<ObjectStore> incomplete(BackupCatalog directory) throws IOException {
        return DirectoryDrafts.of(directory) instanceof ObjectDrafts drafts
                ? drafts.foreign()
                : directory.incomplete();
    }

    private void addIncomplete(BackupCatalog directory) throws IOException {
        for (ObjectStore one : incomplete(directory)) {
            problems.add(one + " is incomplete: copy it again, or delete it");
        }
        if (directory.root() instanceof DirectoryStore(Path path)) {
            for (Path one : UnfinishedBackup.abandoned(path)) {
                problems.add(
                        one + " is incomplete: its node was stopped; the next backup deletes it");
            }
        }
    }

    private void addSpans(List<ArchivedMoments.Span> spans) {
        for (int i = 0; i < spans.size(); i++) {
            if (i > 0) {
                lines.add(
                        "Warning: the moments between %s and %s cannot be restored."
                                .formatted(spans.get(i - 1).to(), spans.get(i).from()));
            }
            lines.add("With --at: any moment from %s.".formatted(spans.get(i)));
        }
    }

    private void verify(StoredBackup backup) throws IOException {
        try {
            StoredBackup.Content content = backup.verified();
            String warning = backup.users(content) == null ? " " + NO_USERS : "";
            if (!backup.keys().id().isEmpty()) {
                warning +=
                        content.encrypted()
                                ? " Key: " + backup.described().keyId() + "."
                                : " Warning: it is not encrypted.";
            }
            intact.add(content);
            lines.add(
                    "%s is complete: %s, as of %s. Cluster: %s.%s"
                            .formatted(
                                    backup,
                                    backup.summary(content),
                                    content.time(),
                                    content.cluster(),
                                    warning));
        } catch (BackupFailed damaged) {
            if (backup.exists()) {
                problems.add(String.valueOf(damaged.getMessage()));
            }
        } catch (IOException unreadable) {
            problems.add(backup + " cannot be read: " + unreadable);
        }
    }
}

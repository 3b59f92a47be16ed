package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongConsumer;

/// What follows a backup on the node that has written it. Methods block.
public record BackupCompletion(ArchiveHost host, BackupCatalog catalog, ArchiveTiming timing) {
    /// Waits briefly until the archive continues the backup, if it has a position there.
    ///
    /// @return false if it does not, or not yet
    public boolean awaitArchive(StoredBackup backup) throws IOException {
        BackupDescription description = backup.described();
        if (description.markMicros() == 0) {
            return true;
        }
        SegmentReader in = SegmentReader.after(description, catalog.segments());
        long endNanos = host.scheduler().nanos() + timing.takeover().toNanos();
        try {
            while (!in.confirm() && host.scheduler().nanos() - endNanos < 0) {
                host.scheduler().sleep(timing.round().toNanos() / 4);
            }
        } catch (BackupFailed _) {
            // the archive's own check reports it
        }
        return in.isConfirmed();
    }

    /// Reads the backup back, and then deletes older ones. A failure of that is a problem of the
    /// cluster.
    ///
    /// @param keep how many remain; 0 for all, which needs no reading
    /// @param spared backups of so long before this one remain too, and do not count. An operator
    ///   who looks for the right moment restores several times, and a backup follows each restore
    /// @param isArchived see [#awaitArchive]; otherwise the archive still needs the backup before
    /// @param progress receives the size of each file
    /// @return a sentence for the operator, after a space; empty if nothing was deleted
    /// @throws BackupFailed if the backup is damaged
    public String keepLatest(
            StoredBackup backup,
            int keep,
            Duration spared,
            boolean isArchived,
            LongConsumer progress)
            throws IOException {
        if (keep == 0) {
            report("");
            return "";
        }
        BackupDescription description = backup.described();
        verify(backup, description, progress);
        String failure = "";
        int deleted = 0;
        try {
            deleted =
                    new BackupRetention(catalog, host.drafts(catalog))
                            .keepLatest(
                                    description,
                                    isArchived ? keep : Math.max(2, keep),
                                    ArchiveTiming.micros(spared),
                                    ArchiveSettings.damaged(settings()));
        } catch (IOException failed) {
            failure =
                    ArchiveSettings.sentence(
                            host.explain(failed, new TargetAddress(catalog.toString(), "")));
        }
        report(failure);
        if (!failure.isEmpty()) {
            return " Warning: older backups were not deleted: " + failure;
        }
        return deleted == 0 ? "" : " Older backups deleted: " + deleted + ".";
    }

    private void report(String failure) {
        if (!failure.equals(settings().getOrDefault(ArchiveSettings.RETENTION, ""))) {
            host.publish(ArchiveSettings.RETENTION, failure);
        }
    }

    private void verify(StoredBackup backup, BackupDescription description, LongConsumer progress)
            throws IOException {
        try {
            var _ = backup.verified(progress);
        } catch (BackupFailed damaged) {
            if (damaged instanceof BackupFailed.Cancelled || !backup.exists()) {
                throw damaged;
            }
            host.publish(
                    ArchiveSettings.DAMAGED,
                    ArchiveSettings.withDamaged(settings(), description.id()));
            throw new BackupFailed(
                    "the new backup could not be read back, so no older one was deleted: "
                            + damaged.getMessage(),
                    damaged);
        }
        TargetAddress watched = BackupDriver.target(settings());
        if (watched != null && host.open(watched).toString().equals(catalog.toString())) {
            // so that no other node reads it again
            host.publish(
                    ArchiveSettings.VERIFICATION,
                    new BackupVerification(
                                    backup.completeMicros(),
                                    description.id(),
                                    host.state().nowMicros(),
                                    BackupVerification.State.INTACT,
                                    "")
                            .setting());
        }
    }

    private Map<String, String> settings() {
        return host.state().view().settings();
    }
}

package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a restore of an archived moment needs beside the rows. A segment has only the manifest of
/// its end, so the one that contains the moment counts only where that is the safe side.
///
/// @param users null if they were not saved
/// @param manifest its formats and shapes cover all rows up to the moment
/// @param saved as of the last segment that ends by the moment, with the pauses of the next one,
///   and its changes of the catalog up to the moment
record ArchivedMetadata(@Nullable SavedUsers users, BackupManifest manifest, SavedMetadata saved) {
    /// Reads the changes after a verified backup, up to a log time.
    static ArchivedMetadata at(StoredBackup backup, StoredBackup.Content content, long micros)
            throws IOException {
        SavedUsers users = backup.users(content);
        BackupManifest own = backup.manifest(content);
        BackupManifest before = own;
        BackupManifest ofRows = own;
        try (LaterChanges in = LaterChanges.required(backup)) {
            BackupManifest latest = own;
            long afterMicros = content.stampMicros();
            long untilMicros = micros;
            for (var frame = in.next(); frame != null; frame = in.next()) {
                latest = Objects.requireNonNullElse(in.manifest(), own);
                SavedUsers.Since change = frame.users();
                if (change != null && change.micros() <= micros) {
                    users = change.users();
                }
                if (frame.untilMicros() > 0 && frame.untilMicros() <= micros) {
                    afterMicros = frame.untilMicros();
                    before = latest;
                    ofRows = latest;
                } else if (frame.changes().stream().anyMatch(row -> row.micros() <= micros)) {
                    ofRows = latest;
                }
                if (frame.untilMicros() >= micros) {
                    untilMicros = frame.untilMicros();
                    break;
                }
            }
            SavedMetadata saved = before.metadata().withPausesOf(latest.metadata());
            List<Bytes> catalog = latest.catalogAt(micros, saved.catalog());
            if (catalog == null) {
                throw new BackupFailed(
                        "the catalog at that moment is unknown, because a checkpoint has replaced its changes: restore to %s or earlier, or to %s or later"
                                .formatted(
                                        Instant.EPOCH.plus(afterMicros, ChronoUnit.MICROS),
                                        Instant.EPOCH.plus(untilMicros, ChronoUnit.MICROS)));
            }
            return new ArchivedMetadata(users, ofRows, saved.withCatalog(catalog));
        }
    }
}

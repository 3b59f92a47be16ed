package dev.quorate.internal.backups.jobs;

import java.time.Instant;

/// Which state of a directory with backups is restored.
public sealed interface RestorePoint {
    /// The text for [Latest] in commands and requests.
    String LATEST = "latest";

    /// The text for [LastBackup] in commands and requests.
    String BACKUP = "backup";

    /// The latest backup, without the changes after it.
    record LastBackup() implements RestorePoint {}

    /// The latest backup, with all changes that were archived after it.
    record Latest() implements RestorePoint {}

    /// A moment in the archive.
    record At(Instant moment) implements RestorePoint {}
}

package dev.quorate.admin.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// The archive of changes that a node writes.
///
/// @param directory for backups; empty if the node writes no archive
/// @param until the last moment that can be restored; empty if the first backup is not complete
/// @param lagSeconds age of that moment, or of the archive if there is none
/// @param bytes written since the archive has begun, or begun again
/// @param problem why the archive does not proceed; empty if it does
public record ArchiveProgress(
        String directory, String until, double lagSeconds, long bytes, String problem) {
    public static final ArchiveProgress NONE = new ArchiveProgress("", "", 0, 0, "");

    /// The progress of a writer.
    ///
    /// @param reached the last moment that can be restored, or else the beginning of the archive
    static ArchiveProgress of(
            Object directory, Instant reached, boolean isRestorable, long bytes, String problem) {
        return new ArchiveProgress(
                directory.toString(),
                isRestorable ? reached.truncatedTo(ChronoUnit.MILLIS).toString() : "",
                reached.until(Instant.now(), ChronoUnit.MILLIS) / 1_000.0,
                bytes,
                problem);
    }

    /// Whether the node writes an archive.
    public boolean isOn() {
        return !directory.isEmpty();
    }
}

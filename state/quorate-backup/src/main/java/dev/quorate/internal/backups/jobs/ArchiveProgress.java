package dev.quorate.internal.backups.jobs;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The archive of changes that a node writes.
///
/// @param directory for backups; empty if the node writes no archive
/// @param until the last moment that can be restored; empty if the first backup is not complete
/// @param lagSeconds age of the oldest change that may be missing, or of the archive without a
///   backup
/// @param bytes written since the archive has begun, or begun again
/// @param problem why the archive does not proceed, or this node could not take it or the schedule
///   over
public record ArchiveProgress(
        String directory, String until, double lagSeconds, long bytes, String problem) {
    public static final ArchiveProgress NONE = new ArchiveProgress("", "", 0, 0, "");

    /// The progress of a writer.
    ///
    /// @param until the last moment that can be restored; null for none
    /// @param reached up to which no change is missing, or else the beginning of the archive
    static ArchiveProgress of(
            Object directory,
            @Nullable Instant until,
            Instant reached,
            long bytes,
            String problem) {
        return new ArchiveProgress(
                directory.toString(),
                until == null ? "" : until.truncatedTo(ChronoUnit.MILLIS).toString(),
                reached.until(Instant.now(), ChronoUnit.MILLIS) / 1_000.0,
                bytes,
                problem);
    }

    /// The progress as a node that does not write the archive reports it.
    static ArchiveProgress ofStandby(String problem) {
        return new ArchiveProgress("", "", 0, 0, problem);
    }

    /// Whether the node writes an archive.
    public boolean isOn() {
        return !directory.isEmpty();
    }
}

package dev.quorate.admin.backup;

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

    /// Whether the node writes an archive.
    public boolean isOn() {
        return !directory.isEmpty();
    }
}

package dev.quorate.internal.backups.archive;

/// One node's part in the archive.
///
/// @param isWriter whether it has written the last segment that it knows, or was asked to begin
/// @param untilMicros the last moment that can be restored; 0 while no backup precedes it
/// @param completeMicros nothing has changed between that moment and this one
/// @param problem why the archive does not advance; empty if it does
public record ArchiveStatus(
        boolean isWriter, long untilMicros, long completeMicros, String problem) {}

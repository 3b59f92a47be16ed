/// Backups and the archive of changes in an [dev.quorate.internal.backups.objects.ObjectStore], and
/// the state machines that write them.
///
/// Start with [dev.quorate.internal.backups.archive.ArchiveControl],
/// [dev.quorate.internal.backups.archive.BackupControl] and
/// [dev.quorate.internal.backups.archive.StoredBackup].
@NullMarked
package dev.quorate.internal.backups.archive;

import org.jspecify.annotations.NullMarked;

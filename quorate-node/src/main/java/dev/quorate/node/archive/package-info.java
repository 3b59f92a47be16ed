/// Backups and the archive of changes in an [dev.quorate.node.objects.ObjectStore], and the state
/// machines that write them.
///
/// Start with [dev.quorate.node.archive.ArchiveControl], [dev.quorate.node.archive.BackupControl]
/// and [dev.quorate.node.archive.StoredBackup].
@NullMarked
package dev.quorate.node.archive;

import org.jspecify.annotations.NullMarked;

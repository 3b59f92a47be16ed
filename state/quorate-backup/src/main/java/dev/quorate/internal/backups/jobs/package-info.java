/// Backups of the whole cluster to a directory or a bucket, the archive of later changes beside
/// them, and their way into a new cluster.
///
/// Start with [dev.quorate.internal.backups.jobs.BackupJobs]; the cut is made by
/// [dev.quorate.internal.node.BackupCut]. The archive is written by `SegmentArchive`; see
/// `docs/adr/0092-archive.md`.
///
/// Together they give point-in-time recovery: base backups, and continuous archiving. The archive
/// has changed rows, not log entries, so it can be restored into other groups.
@NullMarked
package dev.quorate.internal.backups.jobs;

import org.jspecify.annotations.NullMarked;

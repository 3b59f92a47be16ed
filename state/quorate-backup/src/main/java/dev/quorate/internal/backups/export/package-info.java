/// The steps of a backup and of a restore, without their files.
///
/// [dev.quorate.internal.backups.export.ClusterExport] takes a consistent cut under read locks.
/// [dev.quorate.internal.backups.export.ReplicaFollower] does change data capture: it merges the
/// changes of all groups up to a watermark, the *closed time*, below which no group can still
/// write.
@NullMarked
package dev.quorate.internal.backups.export;

import org.jspecify.annotations.NullMarked;

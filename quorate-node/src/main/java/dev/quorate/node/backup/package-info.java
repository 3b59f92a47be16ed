/// The steps of a backup and of a restore, without their files.
///
/// [dev.quorate.node.backup.ClusterExport] takes a consistent cut under read locks.
/// [dev.quorate.node.backup.ReplicaFollower] does change data capture: it merges the changes of all
/// groups up to a watermark, the *closed time*, below which no group can still write.
@NullMarked
package dev.quorate.node.backup;

import org.jspecify.annotations.NullMarked;

package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.types.GroupId;
import java.util.List;

/// Reads what all groups write, in the order of log time. Blocks; one thread owns it.
public interface ChangeSource {
    /// Changes of all groups.
    ///
    /// @param changes in the order of log time
    /// @param untilMicros all changes up to this log time were read
    /// @param isLast whether later changes are lost, because they came too fast
    /// @param mayPrecedeBackup whether the following rounds lack no change. Otherwise they could
    ///   replace a row of a backup by an older one
    /// @param drained groups that are being merged, and have no later changes
    record Round(
            List<RowChange> changes,
            long untilMicros,
            boolean isLast,
            boolean mayPrecedeBackup,
            List<GroupId> drained,
            Coverage coverage) {}

    /// What a round covers of the groups' logs.
    ///
    /// @param marks those of its ticks
    /// @param hasOverflow whether the changes of its last moment are too many, and follow from
    ///   [ReplicaFollower#nextOverflow]
    record Coverage(List<LogAnchor> anchors, List<Long> marks, boolean hasOverflow) {}

    /// Reads all changes up to the lowest closed time of any group: no transaction has a part
    /// before it that is still to come (rule R33). The caller must have stored the previous round.
    ///
    /// @throws BackupCut.Failed if a group does not reply; nothing is lost
    /// @throws ChangesMissed if changes are lost
    Round round();

    /// Ends the recordings that no other source can continue with.
    void end();
}

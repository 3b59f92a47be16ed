package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.BackupPlans;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's archive, as group 0 keeps it.
///
/// @param id random; a directory with this path but without this id is not the archive's
public record ArchivePlan(TargetAddress target, String id) {
    /// The plan in the settings of a cluster; null if there is none.
    public static @Nullable ArchivePlan in(Map<String, String> settings) {
        BackupPlans.Archive plan = BackupPlans.archiveIn(settings);
        return plan == null ? null : new ArchivePlan(TargetAddress.of(plan.target()), plan.id());
    }

    /// The value of the setting.
    public String setting() {
        return target.location()
                + (target.keyFile().isEmpty() ? "" : "\n" + target.keyFile())
                + "\n"
                + id;
    }
}

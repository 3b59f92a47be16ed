package dev.quorate.node.archive;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.objects.TargetAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's archive, as group 0 keeps it.
///
/// @param id random; a directory with this path but without this id is not the archive's
public record ArchivePlan(TargetAddress target, String id) {
    /// The plan in the settings of a cluster; null if there is none.
    public static @Nullable ArchivePlan in(Map<String, String> settings) {
        List<String> lines = settings.getOrDefault(ArchiveSettings.ARCHIVE, "").lines().toList();
        return lines.size() < 2
                ? null
                : new ArchivePlan(
                        new TargetAddress(lines.getFirst(), lines.size() > 2 ? lines.get(1) : ""),
                        lines.getLast());
    }

    /// The value of the setting.
    public String setting() {
        return target.location()
                + (target.keyFile().isEmpty() ? "" : "\n" + target.keyFile())
                + "\n"
                + id;
    }
}

package dev.quorate.internal.storage;

import dev.quorate.types.GroupId;
import java.util.List;

/// Damaged or missing bytes that were once durable (rule R5).
///
/// @param segment damaged file
/// @param offset start of the damage in the file, in bytes
/// @param groups groups that may have lost records: their replicas on this node are quarantined
///   (rule R7); the records of all other groups are complete
/// @param cause kind of damage
public record JournalDamage(String segment, long offset, List<GroupId> groups, String cause) {
    public JournalDamage {
        groups = List.copyOf(groups);
    }

    /// Description for operators.
    public String sentence() {
        String whom =
                groups.isEmpty()
                        ? "no replica lost records"
                        : "replicas in quarantine, to be replaced by new ones: groups " + groups;
        return "journal segment %s is damaged at offset %d: %s; %s"
                .formatted(segment, offset, cause, whom);
    }
}

package dev.quorate.internal.storage;

import dev.quorate.internal.lane.LogStore;
import dev.quorate.types.GroupId;
import java.util.List;

/// Bytes that were once durable are missing or wrong: promises of this node's replicas may be lost
/// with them, so these replicas must not vote or acknowledge (rule R7).
public final class JournalDamaged extends LogStore.Unreadable {
    private static final long serialVersionUID = 1L;

    private final String segment;
    private final long offset;

    /// Exceptions are never serialised, and the list is immutable.
    @SuppressWarnings("serial")
    private final List<GroupId> groups;

    /// @param segment damaged file
    /// @param offset position in the file of the first byte that may be bad
    /// @param groups groups with readable records in that segment
    /// @param cause kind of damage
    public JournalDamaged(String segment, long offset, List<GroupId> groups, String cause) {
        super(
                "journal segment %s is damaged at offset %d: %s; groups with records there: %s. "
                                .formatted(segment, offset, cause, groups)
                        + "Do not delete it: replace this node's replicas of these groups.");
        this.segment = segment;
        this.offset = offset;
        this.groups = List.copyOf(groups);
    }

    /// Damaged file.
    public String segment() {
        return segment;
    }

    /// Position in the file, in bytes.
    public long offset() {
        return offset;
    }

    /// Groups with readable records in that segment; other groups may be affected too.
    public List<GroupId> groups() {
        return groups;
    }
}

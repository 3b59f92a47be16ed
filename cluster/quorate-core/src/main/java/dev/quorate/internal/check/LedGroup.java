package dev.quorate.internal.check;

import dev.quorate.api.Outcome;
import dev.quorate.check.Mismatch;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.function.Consumer;

/// A group that this node leads, as its [GroupChecker] uses it.
public interface LedGroup {
    /// The group.
    GroupId id();

    /// This node's replica.
    Member self();

    /// The present time.
    Moment now();

    /// The group's members.
    Configuration configuration();

    /// The last entry that this replica has applied.
    long appliedIndex();

    /// This node's view of group 0, which may be outdated.
    CheckTable table();

    /// Sends a question to a replica, which may be this one.
    void ask(NodeId node, CheckMessage.Question question);

    /// Appends an entry to the group's log, only if this node still leads.
    ///
    /// @param then called once, perhaps in the middle of a step: it must only take note
    void append(CheckEntry entry, Consumer<Outcome> then);

    /// Proposes an entry to group 0.
    ///
    /// @param then called once, perhaps in the middle of a step: it must only take note
    void commit(MetadataEntry entry, Consumer<Outcome> then);

    /// Starts to hand over the leadership.
    void transferTo(Member successor);

    /// Logs mismatches.
    void report(List<Mismatch> found);

    /// The nodes with a replica.
    default List<NodeId> nodes() {
        return configuration().everyone().stream().map(Member::node).distinct().sorted().toList();
    }
}

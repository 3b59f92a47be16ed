package dev.quorate.internal.core;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.List;

/// The durable record of a hosted replica: enough to start it without asking other nodes.
///
/// @param self this node's replica
/// @param founders the group's first voters: the configuration at index 0, in the order of
///   placement. A replica that is added later is not among them and learns its membership from the
///   log
public record ReplicaRecord(GroupId group, ReplicaId self, List<Member> founders) {
    public ReplicaRecord {
        founders = List.copyOf(founders);
        if (founders.isEmpty()) {
            throw new IllegalArgumentException(group + " has no founders");
        }
    }
}

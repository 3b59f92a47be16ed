package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.List;

/// The members of the cluster according to group 0, the only source: statements about other nodes
/// are ignored.
///
/// @param version increases with every change; an older one is ignored
/// @param nodes all members; may include the node itself
public record Members(long version, List<NodeId> nodes) {
    /// Maximum number of members.
    public static final int COUNT_MAX = 4096;

    public Members {
        nodes = nodes.stream().distinct().sorted().toList();
        if (nodes.size() > COUNT_MAX) {
            throw new IllegalArgumentException(
                    nodes.size() + " members; at most " + COUNT_MAX + " are supported");
        }
    }
}

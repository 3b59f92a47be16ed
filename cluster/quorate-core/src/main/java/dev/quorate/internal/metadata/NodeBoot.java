package dev.quorate.internal.metadata;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.NodeId;

/// One start of a node.
///
/// @param incarnation the node's boot epoch
public record NodeBoot(NodeId node, long incarnation) {
    public NodeBoot {
        GroupInfo.requireNotNegative("incarnation", incarnation);
    }

    @Override
    public String toString() {
        return node + " since boot " + incarnation;
    }
}

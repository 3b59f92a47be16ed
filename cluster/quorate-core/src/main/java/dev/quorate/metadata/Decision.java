package dev.quorate.metadata;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;

/// Records why something is placed or moved. Proposed together with the change itself.
///
/// @param groups the groups that it concerns; of a move of vShards, first the source
/// @param vshards the vShards that move
/// @param nodes the nodes that it concerns
/// @param cause a sentence for operators
public record Decision(
        List<GroupId> groups,
        List<VShardId> vshards,
        List<NodeId> nodes,
        String cause,
        UnknownFields unknown)
        implements MetadataEntry {
    /// The cluster version from which on decisions are recorded.
    public static final int VERSION = ClusterVersion.V3;

    public static final int CAUSE_LENGTH_MAX = 300;
    private static final int GROUPS_MAX = 2;
    private static final int NODES_MAX = 2;

    public Decision {
        groups = List.copyOf(groups);
        vshards = vshards.stream().distinct().sorted().toList();
        nodes = List.copyOf(nodes);
        if (groups.size() > GROUPS_MAX
                || nodes.size() > NODES_MAX
                || cause.length() > CAUSE_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a decision concerns at most %d groups and %d nodes, and has a cause of %d characters"
                            .formatted(GROUPS_MAX, NODES_MAX, CAUSE_LENGTH_MAX));
        }
    }

    /// A decision about replicas.
    public static Decision onReplicas(GroupId group, List<NodeId> nodes, String cause) {
        return new Decision(List.of(group), List.of(), nodes, cause, UnknownFields.NONE);
    }

    /// The record that an applied report of a transfer leaves.
    public static Decision of(RoutingChange.LeadershipTransfer transfer) {
        return onReplicas(
                transfer.group(),
                List.of(transfer.leader()),
                "leadership was transferred to "
                        + transfer.leader()
                        + " in term "
                        + transfer.term());
    }

    /// A decision to move vShards between groups.
    public static Decision onVShards(
            List<VShardId> vshards, GroupId source, GroupId target, String cause) {
        return new Decision(List.of(source, target), vshards, List.of(), cause, UnknownFields.NONE);
    }
}

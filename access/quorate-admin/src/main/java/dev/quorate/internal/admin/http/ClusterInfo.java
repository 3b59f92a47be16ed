package dev.quorate.internal.admin.http;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node and its cluster at one instant: the document at `/v1/cluster-info`.
///
/// @param epoch log index of group 0 that nodes and groups reflect
/// @param lifecycle state of the node, in one word
/// @param detail the state with its cause or number of nodes
/// @param alive whether the process works, or can recover by itself
/// @param ready whether the node should receive requests
/// @param groups the replicas that the node hosts
/// @param subsystems subsystems of the node, in the order of their start
/// @param mismatches a message for each group of the cluster whose replicas differ
/// @param restore a message if a restore is incomplete; otherwise null
public record ClusterInfo(
        String clusterId,
        long nodeId,
        long bootEpoch,
        long epoch,
        String lifecycle,
        String detail,
        boolean alive,
        boolean ready,
        List<NodeReport.Node> nodes,
        List<Replica> groups,
        List<Subsystem> subsystems,
        List<String> mismatches,
        @Nullable String restore) {
    /// One replica of this node.
    ///
    /// @param role `leader`, `follower`, `candidate` or `pre-candidate`
    /// @param trouble why it makes no progress, or how it differs from other replicas; otherwise
    ///   empty
    public record Replica(
            long group,
            String role,
            long term,
            @Nullable Long leader,
            List<Long> voters,
            List<Long> learners,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            String trouble) {}

    /// One subsystem of the node.
    ///
    /// @param trouble why it does not work; empty if it does
    public record Subsystem(String name, String trouble) {}

    public ClusterInfo {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        subsystems = List.copyOf(subsystems);
        mismatches = List.copyOf(mismatches);
    }
}

package dev.quorate.internal.placement;

import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;

/// What one node measured in the last seconds. All numbers but durations are per second.
///
/// @param vshards requests of clients that this node has answered, by vShard; idle ones are left
///   out
/// @param groups the groups with a replica on this node, or with requests that it has answered
/// @param forceMicros mean duration of a forced write to the journal; 0 if there was none
/// @param stored sizes of the vShards that this node stores; empty in most reports, because sizes
///   change slowly
public record NodeLoad(
        List<VShard> vshards, List<Group> groups, long forceMicros, List<Stored> stored) {
    /// Maximum number of groups in a report.
    public static final int GROUPS_MAX = RoutingTable.GROUPS_MAX;

    /// Requests to one vShard.
    ///
    /// @param bytes size of the commands and queries
    public record VShard(VShardId vshard, long writes, long reads, long bytes) {
        /// See [ClusterLoad#weights].
        public long weight() {
            return 4 * writes + reads + (bytes >> 10);
        }

        VShard plus(VShard more) {
            return new VShard(vshard, writes + more.writes, reads + more.reads, bytes + more.bytes);
        }
    }

    /// One group, as seen by one node.
    ///
    /// @param processorMicros time for which its state machine on this node worked
    /// @param p95Micros time within which 95 of 100 requests of this node's clients were answered;
    ///   0 if there were none
    public record Group(GroupId group, long processorMicros, long p95Micros) {}

    /// Approximate size of a vShard's data on disk.
    public record Stored(VShardId vshard, long bytes) {}

    public NodeLoad {
        vshards = List.copyOf(vshards);
        groups = List.copyOf(groups);
        stored = List.copyOf(stored);
        if (vshards.size() > VShardId.COUNT || groups.size() > GROUPS_MAX) {
            throw new IllegalArgumentException(
                    "load of %d vShards and %d groups".formatted(vshards.size(), groups.size()));
        }
    }

    /// A report without sizes.
    public NodeLoad(List<VShard> vshards, List<Group> groups, long forceMicros) {
        this(vshards, groups, forceMicros, List.of());
    }

    /// The load of all vShards together.
    public long weight() {
        return vshards.stream().mapToLong(VShard::weight).sum();
    }
}

package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Fixed parameters of one node.
///
/// @param founding the entry that the leader of group 0 proposes while the cluster is not founded:
///   the content of the ticket that `quorate init` left here (rule R22); null on a node that only
///   restarts
/// @param placement settings for placing replicas while this node leads group 0
/// @param admission whether this node accepts an invitation to host a replica of group 0
public record NodeConfig(
        NodeId self,
        RaftConfig.Timing timing,
        RaftConfig.Limits raftLimits,
        NodeLimits limits,
        @Nullable MetadataEntry founding,
        PlacementConfig placement,
        Admission admission) {
    /// How completely a node's directory lists the replicas that it has hosted.
    public enum Admission {
        /// The directory lists every replica that was ever on this node, lost ones included.
        MEMBER,
        /// The directory is lost. The node may have forgotten a replica and therefore accepts none
        /// (rule R7).
        UNKNOWN,
    }

    /// Creates the configuration of a member with default placement.
    public NodeConfig(
            NodeId self,
            RaftConfig.Timing timing,
            RaftConfig.Limits raftLimits,
            NodeLimits limits,
            @Nullable MetadataEntry founding) {
        this(self, timing, raftLimits, limits, founding, PlacementConfig.DEFAULT, Admission.MEMBER);
    }

    /// A copy with other placement settings.
    public NodeConfig withPlacement(PlacementConfig next) {
        return new NodeConfig(self, timing, raftLimits, limits, founding, next, admission);
    }

    /// A copy with another admission.
    public NodeConfig withAdmission(Admission next) {
        return new NodeConfig(self, timing, raftLimits, limits, founding, placement, next);
    }

    /// Limits on what a node holds at once; requests beyond them are refused on arrival.
    ///
    /// @param journalCredits [NodeEffect.WriteLog]s and [NodeEffect.Create]s outstanding (rule R10)
    /// @param applyCredits [NodeEffect.Apply]s outstanding
    /// @param logMemoryBytes bytes of committed and durable entries that all logs together keep in
    ///   memory
    /// @param requestsMax client requests in progress
    /// @param requestBytesMax total payload of these requests, in bytes
    /// @param leaderWaitNanos how long a request waits for a leader before it is refused
    /// @param rememberedMax results of earlier writes that a group keeps; session writes beyond are
    ///   refused on arrival (rule R20)
    public record NodeLimits(
            int journalCredits,
            int applyCredits,
            long logMemoryBytes,
            int requestsMax,
            long requestBytesMax,
            long leaderWaitNanos,
            int rememberedMax) {
        /// Suits a node with hundreds of groups.
        public static final NodeLimits DEFAULT =
                new NodeLimits(4096, 4096, 64 << 20, 100_000, 256 << 20, 500_000_000L, 100_000);

        public NodeLimits {
            if (journalCredits < 1
                    || applyCredits < 1
                    || logMemoryBytes < 0
                    || requestsMax < 1
                    || requestBytesMax < 1
                    || leaderWaitNanos < 0
                    || rememberedMax < 1) {
                throw new IllegalArgumentException("limits must be positive");
            }
        }
    }
}

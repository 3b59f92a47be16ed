package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;

/// A report of what a group's own log has decided (rule R17). It commands nothing, and only a newer
/// report replaces an older one.
public sealed interface RoutingChange extends MetadataEntry {
    /// A vShard belongs to this group.
    ///
    /// @param leaseholder the probable leader of the group, stored as a hint
    /// @param epoch the epoch of the ownership, from the log that handed the vShard over; 0 stands
    ///   for the index of this entry
    /// @param pauseMicros longest time for which the move has paused writes; 0 if unknown
    record ReassignVShard(
            VShardId vshard,
            GroupId group,
            NodeId leaseholder,
            long epoch,
            long pauseMicros,
            UnknownFields unknown)
            implements RoutingChange {
        public ReassignVShard {
            GroupInfo.requireNotNegative("epoch", epoch);
            GroupInfo.requireNotNegative("pause", pauseMicros);
        }

        /// Creates an entry without unknown fields.
        public ReassignVShard(VShardId vshard, GroupId group, NodeId leaseholder, long epoch) {
            this(vshard, group, leaseholder, epoch, 0, UnknownFields.NONE);
        }
    }

    /// A group has a new leader.
    ///
    /// @param term the leader's Raft term; 0 when unknown, which never replaces a hint with a term
    record LeadershipTransfer(GroupId group, NodeId leader, long term, UnknownFields unknown)
            implements RoutingChange {
        public LeadershipTransfer {
            GroupInfo.requireNotNegative("term", term);
        }

        /// Creates an entry without unknown fields.
        public LeadershipTransfer(GroupId group, NodeId leader, long term) {
            this(group, leader, term, UnknownFields.NONE);
        }
    }

    /// A node is no longer a voter or learner of a group.
    ///
    /// @param configIndex index, in the group's log, of the configuration without it; 0 when
    ///   unknown
    record RemoveMember(GroupId group, NodeId node, long configIndex, UnknownFields unknown)
            implements RoutingChange {
        public RemoveMember {
            GroupInfo.requireNotNegative("configuration index", configIndex);
        }

        /// Creates an entry without unknown fields.
        public RemoveMember(GroupId group, NodeId node, long configIndex) {
            this(group, node, configIndex, UnknownFields.NONE);
        }
    }

    /// The complete configuration of a group.
    ///
    /// @param configIndex index, in the group's log, of that configuration; at least 1
    /// @param outgoing the previous voters during a joint configuration; else empty
    record ReportConfiguration(
            GroupId group,
            long configIndex,
            List<Member> voters,
            List<Member> outgoing,
            List<Member> learners,
            UnknownFields unknown)
            implements RoutingChange {
        public ReportConfiguration {
            voters = GroupInfo.distinct(group, voters);
            outgoing = GroupInfo.distinct(group, outgoing);
            learners = GroupInfo.distinct(group, learners, GroupInfo.LISTENERS_MAX);
            if (voters.isEmpty()) {
                throw new IllegalArgumentException(group + " needs at least one voter");
            }
            if (configIndex < 1) {
                throw new IllegalArgumentException(
                        "the configuration of " + group + " needs its log index, at least 1");
            }
        }

        /// Creates an entry without unknown fields.
        public ReportConfiguration(
                GroupId group,
                long configIndex,
                List<Member> voters,
                List<Member> outgoing,
                List<Member> learners) {
            this(group, configIndex, voters, outgoing, learners, UnknownFields.NONE);
        }
    }

    /// A replica has lost data and may never vote again (rule R7): it must be replaced by a new
    /// one.
    record ReportQuarantine(GroupId group, Member member, UnknownFields unknown)
            implements RoutingChange {
        /// Creates an entry without unknown fields.
        public ReportQuarantine(GroupId group, Member member) {
            this(group, member, UnknownFields.NONE);
        }
    }
}

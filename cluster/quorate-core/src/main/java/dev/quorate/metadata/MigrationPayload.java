package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;

/// The content of a checkpoint. The first one of a move contains everything that any driver needs
/// to continue or undo it.
public sealed interface MigrationPayload {
    /// The first vShard of the group when the move began, or vShard 0 if it had none. For display:
    /// the replica moves with all vShards of its group.
    VShardId vshard();

    /// The phase of the checkpoint.
    MigrationPhase phase();

    /// The target becomes a learner next.
    ///
    /// @param source the node whose replica is replaced; the target if a replica is only added
    /// @param writePauseBudgetMicros maximum time for which writes may be paused
    /// @param startedAtMicros start time, for display
    /// @param priorMembers the group's assigned members before the move, restored by an abort;
    ///   empty if the move does not change them
    record AddLearner(
            VShardId vshard,
            NodeId source,
            NodeId target,
            GroupId group,
            long writePauseBudgetMicros,
            long startedAtMicros,
            List<Member> priorMembers)
            implements MigrationPayload {
        /// Default of the maximum write pause: half a second.
        public static final long WRITE_PAUSE_BUDGET_MICROS = 500_000;

        public AddLearner {
            GroupInfo.requireNotNegative("pause budget", writePauseBudgetMicros);
            GroupInfo.requireNotNegative("start", startedAtMicros);
            priorMembers = GroupInfo.distinct(group, priorMembers);
        }

        @Override
        public MigrationPhase phase() {
            return MigrationPhase.ADD_LEARNER;
        }
    }

    /// The target receives the log.
    ///
    /// @param learnerIndex index, in the group's log, of the configuration with the learner
    record CatchUp(VShardId vshard, long learnerIndex) implements MigrationPayload {
        public CatchUp {
            GroupInfo.requireNotNegative("learner index", learnerIndex);
        }

        @Override
        public MigrationPhase phase() {
            return MigrationPhase.CATCH_UP;
        }
    }

    /// The target becomes a voter next.
    record PromoteLearner(VShardId vshard, NodeId target, GroupId group)
            implements MigrationPayload {
        @Override
        public MigrationPhase phase() {
            return MigrationPhase.PROMOTE_LEARNER;
        }
    }

    /// The source leads, and hands over as the voters are swapped.
    ///
    /// @param newLeader the preferred leader
    record LeadershipTransfer(
            VShardId vshard, boolean targetIsVoter, NodeId newLeader, GroupId group)
            implements MigrationPayload {
        @Override
        public MigrationPhase phase() {
            return MigrationPhase.LEADERSHIP_TRANSFER;
        }
    }

    /// The group has reported the swap of its voters, so the source's data is deleted.
    record Cutover(VShardId vshard, NodeId newLeader, GroupId group) implements MigrationPayload {
        @Override
        public MigrationPhase phase() {
            return MigrationPhase.CUTOVER;
        }
    }

    /// The move is complete.
    ///
    /// @param actualPauseMicros time for which writes were paused
    /// @param ghostInstalled whether a forwarding stub remains
    record Complete(VShardId vshard, long actualPauseMicros, boolean ghostInstalled)
            implements MigrationPayload {
        public Complete {
            GroupInfo.requireNotNegative("pause", actualPauseMicros);
        }

        @Override
        public MigrationPhase phase() {
            return MigrationPhase.COMPLETE;
        }
    }
}

package dev.quorate.internal.core;

import dev.quorate.check.Mismatch;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Events of a node as values: the shell writes them to the log, the simulator hashes them.
public sealed interface Trace {
    /// This node won an election.
    record LeaderElected(GroupId group, long term) implements Trace {}

    /// This node has stepped down as leader.
    record SteppedDown(GroupId group, long term) implements Trace {}

    /// A replica was created here.
    record ReplicaCreated(ReplicaRecord replica) implements Trace {}

    /// A replica was removed from this node after its group had removed it.
    record ReplicaDestroyed(GroupId group, ReplicaId replica) implements Trace {}

    /// A replica here has lost acknowledged data and may never take part again (rule R7).
    record ReplicaQuarantined(LostReplica replica) implements Trace {}

    /// A replica's state was replaced by a snapshot.
    record SnapshotInstalled(GroupId group, LogPosition position, long sizeBytes)
            implements Trace {}

    /// A snapshot could not be taken or fetched; the node retries.
    record SnapshotFailed(GroupId group, String cause) implements Trace {}

    /// The state machine of a group has stopped on this node; an operator must act.
    record ApplyStopped(GroupId group, String cause) implements Trace {}

    /// A state machine that a repair had stopped continues with its own state.
    record ApplyResumed(GroupId group) implements Trace {}

    /// The replicas of a group that this node leads differ; an operator must act.
    record ReplicasDiffer(GroupId group, List<Mismatch> mismatches) implements Trace {}

    /// Group 0 accepted the cluster's founding.
    record Founded(int groups, int nodes) implements Trace {}

    /// Group 0 has removed this node's replica: the node no longer belongs to the cluster.
    ///
    /// @param state the last known state of the node; null if it never received its own record
    record NodeDismissed(@Nullable NodeState state) implements Trace {}

    /// This node's wall clock started or stopped differing from most others'.
    ///
    /// @param correctionMicros correction added for log time; 0 if the clock agrees again
    record ClockOff(long correctionMicros) implements Trace {}

    /// The journal's disk has stopped completing writes, or completes them again.
    record DiskStalled(boolean isStalled) implements Trace {}

    /// The state machine of a group has worked on one batch for seconds.
    ///
    /// @param catalogIndex the index of group 0 that its next entry waits for; 0 for none
    record ApplyStalled(GroupId group, long catalogIndex) implements Trace {}

    /// A peer reports that this node no longer belongs to the cluster.
    record NodeTurnedAway(NodeId by, String why) implements Trace {}

    /// A message was dropped because it is addressed to another replica, or because its sending
    /// replica is known to be on another node.
    record MessageRefused(NodeId from, GroupId group, String why) implements Trace {}

    /// A consensus invariant is broken: the replica halts on this node.
    record InvariantBroken(GroupId group, String dump) implements Trace {}
}

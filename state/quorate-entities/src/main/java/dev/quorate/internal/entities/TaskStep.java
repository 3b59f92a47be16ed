package dev.quorate.internal.entities;

import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The inputs and effects of a [TaskScheduler].
final class TaskStep {
    private TaskStep() {}

    /// What the scheduler reads of its node and cluster. No method blocks.
    interface Surroundings {
        NodeId self();

        /// Lengthens the timeouts of attempts.
        default MinDeadline minDeadline() {
            return MinDeadline.NONE;
        }

        /// Identifies this run of the node.
        long process();

        boolean leads(GroupId group);

        List<NodeId> replicasOf(GroupId group);

        /// Null if this node has no handler for the class.
        @Nullable TaskDefinition definitionOf(String name);

        /// Why the node starts no task of a class; empty if it may.
        String obstacleOf(String name);

        /// Whether the cluster is a standby, or is handed over.
        boolean isClosed();

        /// Whether an operator has paused the class.
        boolean isPaused(String name);
    }

    sealed interface Input {}

    /// A leader has taken a ticket. A [Poll] follows.
    record Due(GroupId group, Ticket ticket) implements Input {}

    /// Tickets have arrived, or an obstacle has ended.
    record Poll() implements Input {}

    /// The periodic [Poll], which also ends attempts whose time is over, and notices a new
    /// leadership.
    record Sweep() implements Input {}

    /// A [ProbeNodes] has ended.
    ///
    /// @param processes of the nodes that have answered
    record Probed(Map<NodeId, Long> processes) implements Input {}

    /// A [LogAttempt] has ended.
    ///
    /// @param isLogged false if the row has changed meanwhile
    record Logged(TaskAttempt attempt, boolean isLogged) implements Input {}

    /// The handler of a [Run] has returned or thrown.
    ///
    /// @param outcome see [TaskAttempt#run]
    record Returned(TaskAttempt attempt, Supplier<OutboxChange> outcome) implements Input {}

    /// A [Store] is applied.
    ///
    /// @param hasFailed whether the attempt had neither a result nor a refusal
    record Stored(TaskAttempt attempt, boolean hasFailed) implements Input {}

    /// The handler of an attempt has called `System.exit`.
    record Exits(TaskAttempt attempt) implements Input {}

    /// The node stops: no further attempt begins.
    record Drain() implements Input {}

    /// The node has waited long enough: running attempts are interrupted.
    record Stop() implements Input {}

    sealed interface Effect {}

    /// Asks all nodes for their processes.
    record ProbeNodes() implements Effect {}

    /// Writes the [TaskAttempt#progress] of an attempt before it runs.
    record LogAttempt(TaskAttempt attempt) implements Effect {}

    /// Runs the handler on a thread of its own.
    record Run(TaskAttempt attempt) implements Effect {}

    record Interrupt(TaskAttempt attempt) implements Effect {}

    /// Writes how an attempt has ended.
    record Store(TaskAttempt attempt, Supplier<OutboxChange> outcome) implements Effect {}

    /// Like [Store], for an attempt that has failed without an outcome of its handler.
    ///
    /// @param next [TaskProgress#NONE], unless the attempt still runs
    record Fail(TaskAttempt attempt, String cause, TaskProgress next) implements Effect {}

    /// Records that a task waits for an operator.
    record Park(Ticket ticket, String cause) implements Effect {}
}

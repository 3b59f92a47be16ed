package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The ticket of a task that has not begun on this node.
///
/// @param flow the tasks with which it shares its turn
/// @param sinceNanos when the ticket arrived
/// @param probedVersion of its [TaskProgress] at the last probe of the nodes, or [#UNPROBED]
record WaitingTask(GroupId group, Ticket ticket, Flow flow, long sinceNanos, int probedVersion) {
    static final int UNPROBED = -1;

    /// The tasks of a class with one fairness key or, without one, of one entity.
    record Flow(@Nullable EntityName sender, long keyHash) {
        boolean hasKey() {
            return sender == null;
        }
    }

    static WaitingTask of(GroupId group, Ticket ticket, long nowNanos) {
        long keyHash = entryOf(ticket).order().keyHash();
        return new WaitingTask(
                group,
                ticket,
                new Flow(keyHash == 0 ? ticket.name().owner() : null, keyHash),
                nowNanos,
                UNPROBED);
    }

    private static OutboxEntry entryOf(Ticket ticket) {
        return Objects.requireNonNull(OutboxEntry.in(ticket.head()));
    }

    /// The task as its replica has it now.
    OutboxEntry entry() {
        return entryOf(ticket);
    }

    String className() {
        return ticket.name().kind().substring(OutboxLayout.TASK.length());
    }

    WaitingTask probedAt(int version) {
        return new WaitingTask(group, ticket, flow, sinceNanos, version);
    }
}

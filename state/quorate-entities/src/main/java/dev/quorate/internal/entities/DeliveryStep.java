package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Set;

/// The inputs and effects of a [MessageDispatcher].
final class DeliveryStep {
    private DeliveryStep() {}

    /// The queues of one transaction.
    ///
    /// @param isSlow whether it has one queue, whose handler has exceeded the short deadline before
    record Batch(
            DeliveryRoute.Key route, List<Ticket> tickets, boolean isSlow, long startedNanos) {}

    sealed interface Input {}

    /// A leader has taken a ticket. A [Poll] follows.
    record Due(DeliveryRoute.Key route, Ticket ticket) implements Input {}

    /// Tickets have arrived, or a [WakeUp] has come.
    record Poll() implements Input {}

    /// The periodic [Poll], which also frees memory and notices a new leadership.
    record Sweep() implements Input {}

    /// A transaction has committed.
    ///
    /// @param tookLocks false if it was one effect
    record Delivered(Batch batch, MessageDelivery.Result result, boolean tookLocks)
            implements Input {}

    /// A transaction has failed, or its outcome is unknown.
    ///
    /// @param running the queues whose handlers have not returned
    record Failed(Batch batch, String cause, Set<EntityName> running) implements Input {}

    /// One of those handlers has returned.
    record HandlerReturned(EntityName queue) implements Input {}

    /// A probe has ended.
    record Probed(Probe probe, boolean isUp) implements Input {}

    /// A [DeferInOutage] is recorded.
    record Deferred(DeliveryRoute.Key route) implements Input {}

    sealed interface Effect {}

    /// Runs a transaction, which ends with [Delivered] or [Failed].
    record Deliver(Batch batch) implements Effect {}

    /// Records a failure of a queue, which ends its ticket.
    record Defer(Ticket ticket, Deferral deferral) implements Effect {}

    /// Like [Defer], and followed by [Deferred].
    record DeferInOutage(DeliveryRoute.Key route, Ticket ticket, Deferral deferral)
            implements Effect {}

    /// Records that a queue waits for an operator.
    record Park(Ticket ticket, String cause) implements Effect {}

    /// Reads from the vShard of a target, without locks.
    ///
    /// @param number counts from 1
    record Probe(GroupId group, EntityName target, int number) implements Effect {}

    /// Asks for a [Poll] at this time.
    record WakeUp(long nanos) implements Effect {}
}

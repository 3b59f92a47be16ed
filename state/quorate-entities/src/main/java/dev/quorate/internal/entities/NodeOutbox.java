package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Passes the tickets of a node's leaders to its dispatchers, and gives them their periodic step.
/// Thread-safe.
final class NodeOutbox {
    private static final long SWEEP_NANOS = 200_000_000;

    /// At a stop, the time for running tasks to end, and then for the writes about interrupted
    /// ones.
    private static final long DRAIN_NANOS = 5_000_000_000L;

    private static final long RELEASE_NANOS = 1_000_000_000;
    private static final long DRAIN_POLL_NANOS = 10_000_000;

    private final OutboxPort port;
    private final Scheduler scheduler;
    private final TaskRunner tasks;
    private final MessageDriver messages;
    private boolean isSweepPlanned;

    NodeOutbox(OutboxPort port) {
        this.port = port;
        scheduler = port.node.scheduler();
        tasks = new TaskRunner(port);
        messages = new MessageDriver(port);
    }

    /// Called on the lane of a leader.
    void take(GroupId group, List<Ticket> tickets) {
        for (Ticket one : tickets) {
            if (OutboxLayout.isQueue(one.name())) {
                messages.add(group, one);
            } else {
                tasks.add(group, one);
            }
        }
        scheduler.after(0, this::poll);
        planSweep();
    }

    private void poll() {
        tasks.poll();
        messages.poll();
    }

    private synchronized void planSweep() {
        if (!isSweepPlanned && !port.isClosed()) {
            isSweepPlanned = true;
            scheduler.after(SWEEP_NANOS, this::sweep);
        }
    }

    /// Also notices a new leadership, and the end of a pause.
    private void sweep() {
        synchronized (this) {
            isSweepPlanned = false;
        }
        boolean hasTasks = tasks.sweep();
        if (messages.sweep() || hasTasks) {
            planSweep();
        }
    }

    /// Adds the oldest waiting ticket to the figures of the replicas.
    OutboxReport report(
            List<OutboxReport.Backlog> backlog,
            List<OutboxReport.Failing> failing,
            List<OutboxReport.Full> full) {
        TreeMap<Long, Map.Entry<EntityName, String>> byTime = new TreeMap<>();
        BiConsumer<Ticket, String> visitor =
                (ticket, why) ->
                        byTime.put(ticket.head().timerMicros(), Map.entry(ticket.name(), why));
        tasks.forEachWaiting(visitor);
        messages.forEachWaiting(visitor);
        if (byTime.isEmpty()) {
            return new OutboxReport(backlog, failing, 0, "", full);
        }
        EntityName oldest = byTime.firstEntry().getValue().getKey();
        String why = byTime.firstEntry().getValue().getValue();
        return new OutboxReport(
                backlog,
                failing,
                Math.max(0, port.zero.nowMicros() - byTime.firstKey()),
                "%s of entity %s, %s%s"
                        .formatted(
                                oldest.kind(),
                                oldest.owner().type(),
                                Handlers.keyOf(oldest.owner()),
                                why.isEmpty() ? "" : ": " + why),
                full);
    }

    List<String> hungTasks() {
        return tasks.hung();
    }

    /// See [OutboxHost#drain].
    void drain() {
        tasks.drain();
        awaitTasks(DRAIN_NANOS);
        tasks.stop();
        awaitTasks(RELEASE_NANOS);
        port.close();
    }

    private void awaitTasks(long limitNanos) {
        long untilNanos = scheduler.nanos() + limitNanos;
        while (!tasks.hasDrained() && !port.isClosed() && scheduler.nanos() - untilNanos < 0) {
            scheduler.sleep(DRAIN_POLL_NANOS);
        }
    }

    void close() {
        port.close();
        tasks.stop();
    }
}

package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.entities.DeliveryStep.Batch;
import dev.quorate.internal.entities.DeliveryStep.Defer;
import dev.quorate.internal.entities.DeliveryStep.DeferInOutage;
import dev.quorate.internal.entities.DeliveryStep.Deferred;
import dev.quorate.internal.entities.DeliveryStep.Deliver;
import dev.quorate.internal.entities.DeliveryStep.Delivered;
import dev.quorate.internal.entities.DeliveryStep.Due;
import dev.quorate.internal.entities.DeliveryStep.Effect;
import dev.quorate.internal.entities.DeliveryStep.Failed;
import dev.quorate.internal.entities.DeliveryStep.HandlerReturned;
import dev.quorate.internal.entities.DeliveryStep.Input;
import dev.quorate.internal.entities.DeliveryStep.Park;
import dev.quorate.internal.entities.DeliveryStep.Poll;
import dev.quorate.internal.entities.DeliveryStep.Probe;
import dev.quorate.internal.entities.DeliveryStep.Probed;
import dev.quorate.internal.entities.DeliveryStep.Sweep;
import dev.quorate.internal.entities.DeliveryStep.WakeUp;
import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.node.ClusterView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/// Runs a [MessageDispatcher]: steps it under a lock, and performs its effects outside of it.
/// Thread-safe.
final class MessageDriver {
    private static final Duration PROBE_DEADLINE = Duration.ofSeconds(1);

    /// The time that a discarded run gets to end, and that between two probes.
    private static final long PAUSE_NANOS = 100_000_000;

    private final OutboxPort port;
    private final Scheduler scheduler;
    private final DeliveryAttempts attempts;
    private final MessageDispatcher dispatcher;

    /// By their queues, the runs whose handlers have outlived their transactions.
    private final Map<EntityName, MessageDelivery> abandoned = new ConcurrentHashMap<>();

    MessageDriver(OutboxPort port) {
        this.port = port;
        scheduler = port.node.scheduler();
        attempts = new DeliveryAttempts(port);
        dispatcher =
                new MessageDispatcher(port.shared.throttle(), port::leads, port.node.minDeadline());
    }

    /// Takes a ticket; [#poll] must follow.
    void add(GroupId source, Ticket ticket) {
        EntityName receiver = OutboxLayout.targetOf(ticket.name());
        ClusterView.Group target =
                port.cluster.view().groupOf(KeySlot.vshardOfSlot(receiver.slot()));
        int part =
                KeySlot.vshardOfSlot(ticket.name().slot()).value()
                        % port.zero.view().routing().shareOf(source);
        step(
                new Due(
                        new DeliveryRoute.Key(
                                source,
                                target == null ? source : target.id(),
                                part,
                                receiver.type()),
                        ticket));
    }

    void poll() {
        step(new Poll());
    }

    /// Makes the periodic step, and returns whether anything remains.
    boolean sweep() {
        abandoned.forEach((queue, run) -> {
            if (!run.isRunning() && abandoned.remove(queue, run)) {
                step(new HandlerReturned(queue));
            }
        });
        step(new Sweep());
        synchronized (this) {
            return !dispatcher.isIdle();
        }
    }

    synchronized void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        dispatcher.forEachWaiting(visitor);
    }

    private void step(Input input) {
        List<Effect> effects;
        synchronized (this) {
            effects = port.isClosed() ? List.of() : dispatcher.step(input, scheduler.nanos());
        }
        effects.forEach(this::perform);
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Deliver(Batch batch) -> deliver(batch);
            case Defer(Ticket ticket, Deferral deferral) ->
                    port.apply(ticket, OutboxChange.deferral(deferral), _ -> {});
            case DeferInOutage(var route, Ticket ticket, Deferral deferral) ->
                    port.apply(
                            ticket,
                            OutboxChange.deferral(deferral),
                            _ -> step(new Deferred(route)));
            case Park(Ticket ticket, String cause) ->
                    port.apply(ticket, OutboxChange.parking(cause), _ -> {});
            case Probe probe ->
                    scheduler.after(probe.number() == 1 ? 0 : PAUSE_NANOS, () -> probe(probe));
            case WakeUp(long nanos) -> wakeUpAt(nanos);
        }
    }

    /// A timer may fire early by this clock, and the dispatcher plans no second one.
    private void wakeUpAt(long nanos) {
        scheduler.after(
                nanos - scheduler.nanos(),
                () -> {
                    if (scheduler.nanos() - nanos < 0) {
                        wakeUpAt(nanos);
                    } else {
                        poll();
                    }
                });
    }

    private void deliver(Batch batch) {
        List<MessageDelivery> runs = new CopyOnWriteArrayList<>();
        var _ =
                attempts.start(batch.tickets(), batch.isSlow(), runs::add)
                        .whenComplete((result, failure) -> {
                            if (failure == null) {
                                scheduler.after(
                                        0,
                                        () ->
                                                step(
                                                        new Delivered(
                                                                batch,
                                                                result,
                                                                /* tookLocks= */ !runs.isEmpty())));
                            } else {
                                scheduler.after(PAUSE_NANOS, () -> failed(batch, runs, failure));
                            }
                        });
    }

    private void failed(Batch batch, List<MessageDelivery> runs, Throwable failure) {
        Map<EntityName, MessageDelivery> running = new HashMap<>();
        for (MessageDelivery run : runs) {
            Optional.ofNullable(run.abandon()).ifPresent(queue -> running.put(queue, run));
        }
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        step(new Failed(batch, String.valueOf(cause.getMessage()), running.keySet()));
        abandoned.putAll(running);
    }

    /// The target's own slot may stay locked for long, so each probe asks for another key of its
    /// vShard.
    private void probe(Probe probe) {
        VShardId vshard = KeySlot.vshardOfSlot(probe.target().slot());
        String key =
                IntStream.iterate(0, number -> number + 1)
                        .mapToObj(number -> probe.number() + "/" + number)
                        .filter(one ->
                                KeySlot.vshardOf(Bytes.utf8(one).toByteArray()).equals(vshard))
                        .findFirst()
                        .orElseThrow();
        Bytes query = new EntityRequest.Locate(probe.target().type(), key).encode();
        var _ =
                port.cluster
                        .shards()
                        .ask(vshard, query, ReadLevel.LINEARIZABLE, PROBE_DEADLINE, Reach.FORWARD)
                        .whenComplete((outcome, _) ->
                                scheduler.after(
                                        0,
                                        () ->
                                                step(
                                                        new Probed(
                                                                probe,
                                                                outcome
                                                                        instanceof
                                                                        Outcome.Applied))));
    }
}

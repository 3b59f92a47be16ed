package dev.quorate.internal.entities;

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
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Decides when the messages of the groups that this node leads are delivered (ADR 102). It is a
/// step machine: [MessageDriver] gives it the inputs and the time, and performs its effects. Not
/// thread-safe.
///
/// The steps of a delivery:
///
/// 1. A leader takes a ticket for a queue that is due. The ticket joins the [DeliveryRoute] from
///    the sender's group to the target's.
/// 2. An `IDLE` route takes a batch of tickets whose slots are not locked by another batch, and
///    whose senders are not paused. It is then `DELIVERING`.
/// 3. One transaction runs the targets' handlers and removes the messages ([MessageDelivery]). It
///    may be repeated after any outcome (rule M3).
/// 4. After its commit, the route is `IDLE`. If the transaction has locked the senders, they pause,
///    so that their own writes get through ([DeliveryThrottle]).
/// 5. If it fails while a handler still runs, that queue is deferred, and is `RUNNING` until the
///    handler has `RETURNED`. It is then delivered alone, with a long deadline. If that passes too,
///    it is parked.
/// 6. If it fails otherwise, its queues are deferred, and the target's group is `SUSPECT`: its
///    routes wait while it is probed.
/// 7. After four failed probes that group is `DOWN`. The waiting queues are then deferred a few at
///    a time, which frees their tickets for other targets. A successful probe ends both states.
final class MessageDispatcher {
    private static final String LATE = "its handler has not returned in time";
    private static final String SILENT = "the group of its target does not reply";

    /// An election or a pause ends before so many probes. It must not cost a write for each waiting
    /// queue, because these writes would overload the next group.
    private static final int PROBES_MAX = 4;

    /// For the same reason, a route records only so many failures of an outage at a time.
    private static final int DEFERRING_MAX = 64;

    private final DeliveryThrottle throttle;
    private final Predicate<GroupId> leads;
    private final long slowNanos;

    /// The route whose last delivery has begun first comes first.
    private final SequencedMap<DeliveryRoute.Key, DeliveryRoute> routes = new LinkedHashMap<>();

    /// By slot; a sender without a state is free.
    private final Map<Integer, SenderState> senders = new HashMap<>();

    /// The slots of the running batches, except slow ones. Transactions that wait for each other's
    /// locks would reach their deadlines together, so batches wait here.
    private final Set<Integer> locked = new HashSet<>();

    /// By the target's group; a group without one is up.
    private final Map<GroupId, Outage> outages = new HashMap<>();

    private final Map<EntityName, SlowQueue> slowQueues = new HashMap<>();
    private OptionalLong wakeUpNanos = OptionalLong.empty();

    // of the present step
    private long nowNanos;
    private List<Effect> effects = new ArrayList<>();

    private sealed interface SenderState {}

    private record InBatch() implements SenderState {}

    private record Paused(long untilNanos) implements SenderState {}

    private enum TargetState {
        SUSPECT,
        DOWN
    }

    private record Outage(TargetState state, long sinceNanos) {}

    private enum HandlerState {
        RUNNING,
        RETURNED
    }

    /// A queue whose handler has exceeded the short deadline.
    private record SlowQueue(HandlerState state, long sinceNanos) {}

    /// @param leads tickets wait while this node does not lead their group
    MessageDispatcher(
            DeliveryThrottle throttle, Predicate<GroupId> leads, MinDeadline minDeadline) {
        slowNanos = minDeadline.lengthen(DeliveryAttempts.SLOW_DEADLINE).toNanos();
        this.throttle = throttle;
        this.leads = leads;
    }

    /// Takes an input, and returns the effects in their order.
    List<Effect> step(Input input, long nanos) {
        nowNanos = nanos;
        switch (input) {
            case Due(var route, Ticket ticket) ->
                    routes.computeIfAbsent(route, DeliveryRoute::new).add(ticket);
            case Poll _ -> plan();
            case Sweep _ -> sweep();
            case Delivered done -> delivered(done);
            case Failed failure -> failed(failure);
            case HandlerReturned(EntityName queue) ->
                    slowQueues.computeIfPresent(
                            queue,
                            (_, old) -> new SlowQueue(HandlerState.RETURNED, old.sinceNanos()));
            case Probed(Probe probe, boolean isUp) -> probed(probe, isUp);
            case Deferred(var route) -> deferred(routeOf(route));
        }
        List<Effect> all = effects;
        effects = new ArrayList<>();
        return all;
    }

    private DeliveryRoute routeOf(DeliveryRoute.Key key) {
        return Objects.requireNonNull(routes.get(key));
    }

    /// Begins a delivery on each idle route that has messages.
    private void plan() {
        if (wakeUpNanos.isPresent() && nowNanos - wakeUpNanos.getAsLong() >= 0) {
            wakeUpNanos = OptionalLong.empty();
        }
        Set<Integer> reserved = new HashSet<>();
        for (DeliveryRoute route : List.copyOf(routes.values())) {
            if (route.state == DeliveryRoute.State.IDLE
                    && !route.bySlot.isEmpty()
                    && leads.test(route.key.source())) {
                Outage outage = outages.get(route.key.target());
                if (outage == null) {
                    parkHung(route);
                    begin(route, take(route, reserved));
                } else if (outage.state() == TargetState.DOWN) {
                    deferSome(
                            route,
                            Deferral.inOutage(SILENT, (nowNanos - outage.sinceNanos()) / 1_000));
                }
            }
        }
    }

    private void parkHung(DeliveryRoute route) {
        if (slowQueues.isEmpty()) {
            return;
        }
        for (List<Ticket> own : route.bySlot.values()) {
            for (var all = own.iterator(); all.hasNext(); ) {
                Ticket next = all.next();
                SlowQueue slow = slowQueues.get(next.name());
                if (slow != null
                        && slow.state() == HandlerState.RUNNING
                        && nowNanos - slow.sinceNanos() > slowNanos
                        && !next.isObsolete()) {
                    all.remove();
                    slowQueues.remove(next.name());
                    effects.add(new Park(next, LATE));
                }
            }
        }
    }

    /// Removes the oldest tickets whose slots are free. A slow queue goes alone, once its last
    /// handler has returned.
    ///
    /// @param reserved slots for which earlier routes wait
    private List<Ticket> take(DeliveryRoute route, Set<Integer> reserved) {
        List<Ticket> batch = new ArrayList<>();
        List<Integer> awaited = List.of();
        boolean hasRoom = true;
        for (var slots = route.bySlot.entrySet().iterator(); hasRoom && slots.hasNext(); ) {
            Map.Entry<Integer, List<Ticket>> slot = slots.next();
            boolean goesAlone = route.slowSenders.contains(slot.getKey());
            if (!isFree(slot.getKey()) || (goesAlone && !batch.isEmpty())) {
                continue;
            }
            for (var own = slot.getValue().iterator(); hasRoom && own.hasNext(); ) {
                Ticket next = own.next();
                SlowQueue slow = slowQueues.get(next.name());
                List<Integer> needed = slotsOf(next);
                if (next.isObsolete()) {
                    own.remove();
                } else if (needed.stream()
                        .anyMatch(one -> locked.contains(one) || reserved.contains(one))) {
                    awaited = awaited.isEmpty() ? needed : awaited;
                } else if (slow == null
                        || (batch.isEmpty() && slow.state() == HandlerState.RETURNED)) {
                    own.remove();
                    batch.add(next);
                    hasRoom = slow == null && batch.size() < route.ticketsMax();
                }
            }
            hasRoom &= !goesAlone || batch.isEmpty();
            if (slot.getValue().isEmpty()) {
                route.slowSenders.remove(slot.getKey());
                slots.remove();
            }
        }
        if (batch.isEmpty()) {
            // otherwise two busy slots might never be free at once
            reserved.addAll(awaited);
        }
        return batch;
    }

    /// Whether a sender may join a batch. If it is paused, a wake-up is planned.
    private boolean isFree(int slot) {
        return switch (senders.get(slot)) {
            case null -> true;
            case InBatch _ -> false;
            case Paused(long untilNanos) when untilNanos - nowNanos <= 0 -> true;
            case Paused(long untilNanos) -> {
                if (wakeUpNanos.isEmpty() || untilNanos - wakeUpNanos.getAsLong() < 0) {
                    wakeUpNanos = OptionalLong.of(untilNanos);
                    effects.add(new WakeUp(untilNanos));
                }
                yield false;
            }
        };
    }

    private static List<Integer> slotsOf(Ticket ticket) {
        return List.of(ticket.name().slot(), OutboxLayout.targetOf(ticket.name()).slot());
    }

    private static Stream<Integer> lockedBy(Batch batch) {
        return batch.isSlow()
                ? Stream.empty()
                : batch.tickets().stream().flatMap(one -> slotsOf(one).stream());
    }

    private void begin(DeliveryRoute route, List<Ticket> tickets) {
        if (!tickets.isEmpty()) {
            Batch batch =
                    new Batch(
                            route.key,
                            tickets,
                            slowQueues.remove(tickets.getFirst().name()) != null,
                            nowNanos);
            route.state = DeliveryRoute.State.DELIVERING;
            tickets.forEach(one -> senders.put(one.name().slot(), new InBatch()));
            lockedBy(batch).forEach(locked::add);
            routes.putLast(route.key, route);
            effects.add(new Deliver(batch));
        }
    }

    private void deferSome(DeliveryRoute route, Deferral deferral) {
        while (route.deferring < DEFERRING_MAX) {
            Ticket next = route.poll();
            if (next == null) {
                return;
            }
            route.deferring++;
            effects.add(new DeferInOutage(route.key, next, deferral));
        }
    }

    private void deferred(DeliveryRoute route) {
        if (--route.deferring == DEFERRING_MAX / 2) {
            plan();
        }
    }

    private void delivered(Delivered done) {
        Batch batch = done.batch();
        int ended = done.result().tickets();
        DeliveryRoute route = routeOf(batch.route());
        route.resize(ended < batch.tickets().size() ? ended : Integer.MAX_VALUE);
        route.endTurn(batch.tickets(), ended);
        release(batch, done.tookLocks(), done.result().backlogs());
        plan();
    }

    private void failed(Failed failure) {
        Batch batch = failure.batch();
        DeliveryRoute route = routeOf(batch.route());
        List<Ticket> faulty = new ArrayList<>();
        List<Ticket> others = new ArrayList<>();
        for (Ticket one : batch.tickets()) {
            // beside a handler that still runs, the others are not at fault, and keep their turn
            (failure.running().isEmpty() || failure.running().contains(one.name())
                            ? faulty
                            : others)
                    .add(one);
        }
        if (failure.running().isEmpty()) {
            String cause =
                    Handlers.shortened(
                            "the transaction that delivers it has failed: " + failure.cause());
            faulty.forEach(one -> effects.add(new Defer(one, Deferral.brief(cause))));
            if (outages.putIfAbsent(route.key.target(), new Outage(TargetState.SUSPECT, nowNanos))
                    == null) {
                effects.add(
                        new Probe(
                                route.key.target(),
                                OutboxLayout.targetOf(faulty.getFirst().name()),
                                1));
            }
        } else {
            faulty.forEach(one -> timedOut(route, batch, one));
        }
        route.resize(0);
        route.endTurn(Stream.concat(faulty.stream(), others.stream()).toList(), faulty.size());
        release(batch, /* tookLocks= */ true, Map.of());
        plan();
    }

    private void timedOut(DeliveryRoute route, Batch batch, Ticket queue) {
        route.slowSenders.add(queue.name().slot());
        if (batch.isSlow()) {
            effects.add(new Park(queue, LATE));
        } else {
            slowQueues.put(queue.name(), new SlowQueue(HandlerState.RUNNING, batch.startedNanos()));
            effects.add(new Defer(queue, Deferral.brief(LATE)));
        }
    }

    /// Frees the slots of a batch. Its senders pause if it has held up their writes.
    private void release(
            Batch batch, boolean tookLocks, Map<Integer, DeliveryThrottle.Backlog> backlogs) {
        lockedBy(batch).forEach(locked::remove);
        for (int slot :
                batch.tickets().stream().map(one -> one.name().slot()).distinct().toList()) {
            if (tookLocks) {
                DeliveryThrottle.Backlog backlog =
                        backlogs.getOrDefault(slot, DeliveryThrottle.Backlog.SMALL);
                senders.put(
                        slot,
                        new Paused(
                                nowNanos
                                        + throttle.after(
                                                slot,
                                                nowNanos,
                                                nowNanos - batch.startedNanos(),
                                                backlog)));
            } else {
                senders.remove(slot);
            }
        }
    }

    private void probed(Probe probe, boolean isUp) {
        if (isUp) {
            outages.remove(probe.group());
        } else {
            if (probe.number() >= PROBES_MAX) {
                outages.computeIfPresent(
                        probe.group(), (_, old) -> new Outage(TargetState.DOWN, old.sinceNanos()));
            }
            effects.add(new Probe(probe.group(), probe.target(), probe.number() + 1));
        }
        plan();
    }

    private void sweep() {
        senders.values()
                .removeIf(state ->
                        state instanceof Paused(long untilNanos) && untilNanos - nowNanos <= 0);
        routes.values().forEach(DeliveryRoute::removeObsolete);
        routes.values()
                .removeIf(route ->
                        route.state == DeliveryRoute.State.IDLE
                                && route.bySlot.isEmpty()
                                && route.deferring == 0);
        plan();
    }

    /// Whether it needs no further [Sweep] until the next ticket.
    boolean isIdle() {
        return routes.isEmpty() && senders.isEmpty();
    }

    /// Passes the first waiting ticket of each slot, and why it waits.
    void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        routes.values().stream()
                .filter(route -> leads.test(route.key.source()))
                .flatMap(DeliveryRoute::firstOfEach)
                .forEach(one -> visitor.accept(one, "older messages are being delivered"));
    }
}

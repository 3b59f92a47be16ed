package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.entity.wire.Deferral;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Scheduler;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Delivers the messages of the groups that this node leads, with one transaction at a time for
/// each pair of groups (ADR 102). Thread-safe.
final class MessageDispatcher {
    private static final Duration PROBE = Duration.ofSeconds(1);

    /// The time that a discarded run gets to end, and that between two probes.
    private static final long PAUSE_NANOS = 100_000_000;

    private static final String LATE = "its handler has not returned in time";
    private static final String SILENT = "the group of its target does not reply";
    private static final long BUSY = Long.MAX_VALUE;
    private static final int TICKETS_MIN = 16;

    /// A group is down after so many probes. An election or a pause ends earlier, and must not cost
    /// a write for each waiting queue: these writes would overload the next group.
    private static final int PROBES_MAX = 4;

    /// For the same reason, a route records only so many of those failures at a time.
    private static final int FAILING_MAX = 64;

    private final OutboxPort port;
    private final Scheduler scheduler;
    private final DeliveryAttempts attempts;

    /// The route whose last delivery has begun first comes first.
    private final SequencedMap<GroupPair, Route> routes = new LinkedHashMap<>();

    /// For the slots of senders, the time until which they rest, or [#BUSY].
    private final Map<Integer, Long> resting = new HashMap<>();

    /// The slots of the running deliveries, except slow ones. Deliveries that wait for each other's
    /// locks would reach their deadlines together, so they wait here.
    private final Set<Integer> locked = new HashSet<>();

    /// The groups of targets whose last delivery has failed.
    private final Map<GroupId, Suspect> suspects = new HashMap<>();

    /// The queues whose handlers have exceeded the short deadline.
    private final Map<EntityName, Late> slow = new HashMap<>();

    /// The earliest planned call of [#start], or [#BUSY] for none.
    private long wakeUpNanos = BUSY;

    private record Late(MessageDelivery run, long sinceNanos) {}

    /// @param isDown whether [#PROBES_MAX] probes have failed
    private record Suspect(long sinceNanos, boolean isDown) {}

    /// @param part a group that does the work of several divides its senders among as many routes
    ///   (rule G11)
    private record GroupPair(GroupId source, GroupId target, int part) {}

    private static final class Route {
        final GroupPair groups;
        final SequencedMap<Integer, List<Ticket>> bySlot = new LinkedHashMap<>();
        boolean isBusy;

        /// The slots of senders with a handler that was late. Their further messages may be late,
        /// too, and so share no transaction with those of others.
        final Set<Integer> lateSenders = new HashSet<>();

        final AtomicInteger failing = new AtomicInteger();

        /// The tickets of its next delivery. More than it can deliver in time would be locked in
        /// vain.
        int ticketsMax = MessageDelivery.MESSAGES_MAX;

        Route(GroupPair groups) {
            this.groups = groups;
        }

        void add(Ticket ticket) {
            bySlot.computeIfAbsent(ticket.name().slot(), _ -> new ArrayList<>(1)).add(ticket);
        }

        /// Senders take turns: those that a delivery has not reached come first, and the others
        /// last.
        ///
        /// @param ended how many of its tickets have ended
        void endTurn(List<Ticket> tickets, int ended) {
            for (Ticket left : tickets.subList(ended, tickets.size()).reversed()) {
                List<Ticket> own =
                        bySlot.computeIfAbsent(left.name().slot(), _ -> new ArrayList<>(1));
                own.addFirst(left);
                bySlot.putFirst(left.name().slot(), own);
            }
            for (Ticket done : tickets.subList(0, ended)) {
                int slot = done.name().slot();
                Optional.ofNullable(bySlot.get(slot)).ifPresent(own -> bySlot.putLast(slot, own));
            }
        }
    }

    private record Batch(Route route, List<Ticket> tickets, boolean isSlow, long startedNanos) {
        List<Integer> senderSlots() {
            return tickets.stream().map(one -> one.name().slot()).distinct().toList();
        }

        Stream<Integer> lockedSlots() {
            return isSlow ? Stream.empty() : tickets.stream().flatMap(one -> slotsOf(one).stream());
        }
    }

    MessageDispatcher(OutboxPort port) {
        this.port = port;
        scheduler = port.node.scheduler();
        attempts = new DeliveryAttempts(port);
    }

    synchronized void add(GroupId source, Ticket ticket) {
        ClusterView.Group target =
                port.cluster
                        .view()
                        .groupOf(KeySlot.vshardOfSlot(OutboxLayout.targetOf(ticket.name()).slot()));
        int part =
                KeySlot.vshardOfSlot(ticket.name().slot()).value()
                        % port.zero.view().routing().shareOf(source);
        routes.computeIfAbsent(
                        new GroupPair(source, target == null ? source : target.id(), part),
                        Route::new)
                .add(ticket);
    }

    /// Starts a transaction on each idle route that has messages.
    void start() {
        List<Runnable> actions = new ArrayList<>(0);
        synchronized (this) {
            Set<Integer> reserved = new HashSet<>();
            for (Route route : List.copyOf(routes.values())) {
                if (!route.isBusy
                        && !route.bySlot.isEmpty()
                        && !port.isClosed()
                        && port.leads(route.groups.source())) {
                    plan(route, reserved, actions);
                }
            }
        }
        actions.forEach(Runnable::run);
    }

    /// @param reserved slots for which earlier routes wait
    private void plan(Route route, Set<Integer> reserved, List<Runnable> actions) {
        Suspect suspect = suspects.get(route.groups.target());
        if (suspect == null) {
            parkHung(route, actions);
            List<Ticket> tickets = take(route, reserved);
            if (!tickets.isEmpty()) {
                route.isBusy = true;
                tickets.forEach(one -> resting.put(one.name().slot(), BUSY));
                Batch batch =
                        new Batch(
                                route,
                                tickets,
                                slow.remove(tickets.getFirst().name()) != null,
                                scheduler.nanos());
                batch.lockedSlots().forEach(locked::add);
                routes.putLast(route.groups, route);
                actions.add(() -> submit(batch));
            }
        } else if (suspect.isDown()) {
            long outageMicros = (scheduler.nanos() - suspect.sinceNanos()) / 1_000;
            failSome(route, Deferral.inOutage(SILENT, outageMicros), actions);
        }
    }

    /// Gives up tickets for a group that is down, because other targets need them.
    private void failSome(Route route, Deferral deferral, List<Runnable> actions) {
        Runnable recorded =
                () -> {
                    if (route.failing.decrementAndGet() == FAILING_MAX / 2) {
                        scheduler.after(0, this::start);
                    }
                };
        while (route.failing.get() < FAILING_MAX && !route.bySlot.isEmpty()) {
            List<Ticket> own = route.bySlot.firstEntry().getValue();
            if (own.isEmpty()) {
                route.bySlot.pollFirstEntry();
                continue;
            }
            Ticket next = own.removeLast();
            if (!next.isObsolete()) {
                route.failing.incrementAndGet();
                actions.add(() -> {
                    var _ = port.defer(next, deferral).thenRun(recorded);
                });
            }
        }
    }

    private void parkHung(Route route, List<Runnable> actions) {
        if (!slow.isEmpty()) {
            for (List<Ticket> own : route.bySlot.values()) {
                own.removeIf(one -> {
                    Late late = slow.get(one.name());
                    boolean hangs =
                            late != null
                                    && late.run().isRunning()
                                    && scheduler.nanos() - late.sinceNanos()
                                            > DeliveryAttempts.SLOW_DEADLINE.toNanos()
                                    && !one.isObsolete();
                    if (hangs) {
                        slow.remove(one.name());
                        actions.add(() -> park(one));
                    }
                    return hangs;
                });
            }
        }
    }

    private static List<Integer> slotsOf(Ticket ticket) {
        return List.of(ticket.name().slot(), OutboxLayout.targetOf(ticket.name()).slot());
    }

    /// The oldest tickets whose slots are free, and do not rest. A slow queue goes alone, once its
    /// last handler has ended.
    private List<Ticket> take(Route route, Set<Integer> reserved) {
        List<Ticket> batch = new ArrayList<>();
        List<Integer> awaited = List.of();
        long nowNanos = scheduler.nanos();
        boolean hasRoom = true;
        for (var slots = route.bySlot.entrySet().iterator(); hasRoom && slots.hasNext(); ) {
            Map.Entry<Integer, List<Ticket>> slot = slots.next();
            long untilNanos = resting.getOrDefault(slot.getKey(), nowNanos);
            if (untilNanos == BUSY || untilNanos - nowNanos > 0) {
                wakeUpAt(untilNanos, nowNanos);
                continue;
            }
            boolean goesAlone = route.lateSenders.contains(slot.getKey());
            if (goesAlone && !batch.isEmpty()) {
                continue;
            }
            for (var own = slot.getValue().iterator(); hasRoom && own.hasNext(); ) {
                Ticket next = own.next();
                Late late = slow.get(next.name());
                List<Integer> needed = slotsOf(next);
                if (next.isObsolete()) {
                    own.remove();
                } else if (needed.stream()
                        .anyMatch(one -> locked.contains(one) || reserved.contains(one))) {
                    awaited = awaited.isEmpty() ? needed : awaited;
                } else if (late == null || (batch.isEmpty() && !late.run().isRunning())) {
                    own.remove();
                    batch.add(next);
                    hasRoom = late == null && batch.size() < route.ticketsMax;
                }
            }
            hasRoom &= !goesAlone || batch.isEmpty();
            if (slot.getValue().isEmpty()) {
                route.lateSenders.remove(slot.getKey());
                slots.remove();
            }
        }
        if (batch.isEmpty()) {
            // or two busy slots might never be free at once
            reserved.addAll(awaited);
        }
        return batch;
    }

    private void wakeUpAt(long untilNanos, long nowNanos) {
        if (untilNanos != BUSY && (wakeUpNanos == BUSY || untilNanos - wakeUpNanos < 0)) {
            wakeUpNanos = untilNanos;
            scheduler.after(
                    untilNanos - nowNanos,
                    () -> {
                        synchronized (this) {
                            wakeUpNanos = wakeUpNanos == untilNanos ? BUSY : wakeUpNanos;
                        }
                        start();
                    });
        }
    }

    private void submit(Batch batch) {
        List<MessageDelivery> runs = new CopyOnWriteArrayList<>();
        var _ =
                attempts.start(batch.tickets(), batch.isSlow(), runs::add)
                        .whenComplete((result, failure) ->
                                scheduler.after(
                                        failure == null ? 0 : PAUSE_NANOS,
                                        () -> {
                                            if (failure == null) {
                                                ended(
                                                        batch,
                                                        result,
                                                        /* tookLocks= */ !runs.isEmpty(),
                                                        result.tickets() < batch.tickets().size()
                                                                ? result.tickets()
                                                                : Integer.MAX_VALUE);
                                            } else {
                                                failed(
                                                        batch,
                                                        runs,
                                                        failure instanceof CompletionException
                                                                        && failure.getCause()
                                                                                != null
                                                                ? failure.getCause()
                                                                : failure);
                                            }
                                        }));
    }

    /// @param enough how many tickets it could have delivered in time
    private void ended(Batch batch, MessageDelivery.Result result, boolean tookLocks, int enough) {
        synchronized (this) {
            batch.lockedSlots().forEach(locked::remove);
            batch.route().ticketsMax =
                    Math.clamp(
                            2L * Math.min(enough, batch.route().ticketsMax),
                            TICKETS_MIN,
                            MessageDelivery.MESSAGES_MAX);
            long nowNanos = scheduler.nanos();
            for (int slot : batch.senderSlots()) {
                if (!tookLocks) {
                    resting.remove(slot); // an effect has not held up the sender's writes
                    continue;
                }
                SenderRests.Backlog backlog =
                        result.backlogs().getOrDefault(slot, SenderRests.Backlog.SMALL);
                resting.put(
                        slot,
                        nowNanos
                                + port.shared
                                        .rests()
                                        .after(
                                                slot,
                                                nowNanos,
                                                nowNanos - batch.startedNanos(),
                                                backlog));
            }
            batch.route().endTurn(batch.tickets(), result.tickets());
            batch.route().isBusy = false;
        }
        start();
    }

    private void failed(Batch batch, List<MessageDelivery> runs, Throwable failure) {
        Map<EntityName, Late> hung = new HashMap<>();
        for (MessageDelivery run : runs) {
            Optional.ofNullable(run.abandon())
                    .ifPresent(queue -> hung.put(queue, new Late(run, batch.startedNanos())));
        }
        boolean probes;
        synchronized (this) {
            slow.putAll(batch.isSlow() ? Map.of() : hung);
            hung.keySet().forEach(queue -> batch.route().lateSenders.add(queue.slot()));
            probes =
                    hung.isEmpty()
                            && suspects.putIfAbsent(
                                            batch.route().groups.target(),
                                            new Suspect(scheduler.nanos(), /* isDown= */ false))
                                    == null;
        }

        // beside a late handler, the others are not at fault, and keep their turn
        Map<Boolean, List<Ticket>> byFault =
                batch.tickets().stream()
                        .collect(
                                Collectors.partitioningBy(
                                        one -> hung.isEmpty() || hung.containsKey(one.name())));
        List<Ticket> faulty = Objects.requireNonNull(byFault.get(true));
        List<Ticket> ordered =
                Stream.concat(faulty.stream(), Objects.requireNonNull(byFault.get(false)).stream())
                        .toList();
        for (Ticket one : faulty) {
            if (hung.isEmpty()) {
                defer(one, "the transaction that delivers it has failed: " + failure.getMessage());
            } else if (batch.isSlow()) {
                park(one);
            } else {
                defer(one, LATE);
            }
        }
        if (probes) {
            probe(
                    batch.route().groups.target(),
                    OutboxLayout.targetOf(batch.tickets().getFirst().name()),
                    1);
        }
        ended(
                new Batch(batch.route(), ordered, batch.isSlow(), batch.startedNanos()),
                new MessageDelivery.Result(faulty.size(), Map.of()),
                /* tookLocks= */ true,
                0);
    }

    private void park(Ticket ticket) {
        var _ = port.insist(ticket, Action.PARK, Bytes.utf8(LATE));
    }

    private void defer(Ticket ticket, String cause) {
        var _ = port.defer(ticket, Deferral.brief(Handlers.shortened(cause)));
    }

    /// Reads from a group until it replies, so that no sender is locked in vain. The target's own
    /// slot may stay locked for long, so each probe asks for another key of its vShard.
    private void probe(GroupId group, EntityName target, int attempt) {
        VShardId vshard = KeySlot.vshardOfSlot(target.slot());
        String key =
                IntStream.iterate(0, number -> number + 1)
                        .mapToObj(number -> attempt + "/" + number)
                        .filter(one ->
                                KeySlot.vshardOf(Bytes.utf8(one).toByteArray()).equals(vshard))
                        .findFirst()
                        .orElseThrow();
        Bytes query = new EntityRequest.Locate(target.type(), key).encode();
        var _ =
                port.cluster
                        .shards()
                        .ask(vshard, query, ReadLevel.LINEARIZABLE, PROBE, Reach.FORWARD)
                        .whenComplete((outcome, _) -> {
                            boolean isUp = outcome instanceof Outcome.Applied;
                            synchronized (this) {
                                if (isUp) {
                                    suspects.remove(group);
                                } else if (attempt >= PROBES_MAX) {
                                    suspects.computeIfPresent(
                                            group,
                                            (_, old) ->
                                                    new Suspect(
                                                            old.sinceNanos(), /* isDown= */ true));
                                }
                            }
                            if (!isUp && !port.isClosed()) {
                                scheduler.after(
                                        PAUSE_NANOS, () -> probe(group, target, attempt + 1));
                            }
                            scheduler.after(0, this::start);
                        });
    }

    /// Forgets obsolete tickets, and rests that have ended.
    ///
    /// @return whether anything remains
    synchronized boolean sweep() {
        long nowNanos = scheduler.nanos();
        resting.values().removeIf(untilNanos -> untilNanos != BUSY && untilNanos - nowNanos <= 0);
        for (Route route : routes.values()) {
            route.bySlot.values().forEach(own -> own.removeIf(Ticket::isObsolete));
            route.bySlot.values().removeIf(List::isEmpty);
        }
        routes.values().removeIf(route -> !route.isBusy && route.bySlot.isEmpty());
        return !routes.isEmpty() || !resting.isEmpty();
    }

    /// Passes the first waiting ticket of each slot, and why it waits.
    synchronized void forEachWaiting(BiConsumer<Ticket, String> visitor) {
        for (Route route : routes.values()) {
            if (port.leads(route.groups.source())) {
                route.bySlot.values().stream()
                        .flatMap(own -> own.stream().limit(1))
                        .filter(one -> !one.isObsolete())
                        .forEach(one -> visitor.accept(one, "older messages are being delivered"));
            }
        }
    }
}

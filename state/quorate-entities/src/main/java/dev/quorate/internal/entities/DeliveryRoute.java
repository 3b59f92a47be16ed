package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tickets of the queues from one group to another, by the slots of their senders. A
/// [MessageDispatcher] owns it.
final class DeliveryRoute {
    private static final int TICKETS_MIN = 16;

    /// @param part a group that does the work of several divides its senders among as many routes
    ///   (rule G11)
    /// @param type of the targets, so that slow handlers hold up no other type's (rule G1)
    record Key(GroupId source, GroupId target, int part, String type) {}

    enum State {
        /// It may begin a delivery.
        IDLE,
        /// Its one transaction runs.
        DELIVERING
    }

    final Key key;

    /// The slot that has waited longest for its turn comes first.
    final SequencedMap<Integer, List<Ticket>> bySlot = new LinkedHashMap<>();

    /// The slots of senders with a handler that has timed out. Their further messages may be slow
    /// too, so they share no transaction with those of others.
    final Set<Integer> slowSenders = new HashSet<>();

    State state = State.IDLE;

    /// The writes in progress that record an outage of the target.
    int deferring;

    private int ticketsMax = MessageDelivery.MESSAGES_MAX;

    DeliveryRoute(Key key) {
        this.key = key;
    }

    void add(Ticket ticket) {
        bySlot.computeIfAbsent(ticket.name().slot(), _ -> new ArrayList<>(1)).add(ticket);
    }

    /// The size of its next batch. More tickets than it can deliver in time would be locked in
    /// vain.
    int ticketsMax() {
        return ticketsMax;
    }

    /// Adapts that size to the number of tickets that the last delivery could have ended in time.
    void resize(int deliverable) {
        ticketsMax =
                Math.clamp(
                        2L * Math.min(deliverable, ticketsMax),
                        TICKETS_MIN,
                        MessageDelivery.MESSAGES_MAX);
    }

    /// Ends a delivery. Senders take turns: those that it has not reached come first, and the
    /// others last.
    ///
    /// @param ended how many of its tickets have ended
    void endTurn(List<Ticket> tickets, int ended) {
        state = State.IDLE;
        for (Ticket left : tickets.subList(ended, tickets.size()).reversed()) {
            List<Ticket> own = bySlot.computeIfAbsent(left.name().slot(), _ -> new ArrayList<>(1));
            own.addFirst(left);
            bySlot.putFirst(left.name().slot(), own);
        }
        for (Ticket done : tickets.subList(0, ended)) {
            int slot = done.name().slot();
            Optional.ofNullable(bySlot.get(slot)).ifPresent(own -> bySlot.putLast(slot, own));
        }
    }

    /// Removes any ticket; null if none is left.
    @Nullable Ticket poll() {
        while (!bySlot.isEmpty()) {
            List<Ticket> own = bySlot.firstEntry().getValue();
            if (own.isEmpty()) {
                bySlot.pollFirstEntry();
            } else if (own.getLast().isObsolete()) {
                own.removeLast();
            } else {
                return own.removeLast();
            }
        }
        return null;
    }

    void removeObsolete() {
        bySlot.values().forEach(own -> own.removeIf(Ticket::isObsolete));
        bySlot.values().removeIf(List::isEmpty);
    }

    /// The first ticket of each slot.
    Stream<Ticket> firstOfEach() {
        return bySlot.values().stream()
                .flatMap(own -> own.stream().limit(1))
                .filter(one -> !one.isObsolete());
    }
}

package dev.quorate.entities.machine;

import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.OutboxIndex.Ticket;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The tickets of one class of tasks that wait on a node. Groups take turns, and so do the senders
/// of each group. Not thread-safe.
final class WaitingTasks {
    private final SequencedMap<GroupId, SequencedMap<EntityName, ArrayDeque<Ticket>>> groups =
            new LinkedHashMap<>();

    void add(GroupId group, Ticket ticket) {
        groups.computeIfAbsent(group, _ -> new LinkedHashMap<>())
                .computeIfAbsent(ticket.name().owner(), _ -> new ArrayDeque<>(1))
                .add(ticket);
    }

    /// Removes the next ticket; null if no sender that may start a task has one.
    @Nullable Ticket poll(Predicate<GroupId> isLed, Predicate<EntityName> mayStart) {
        for (var group : groups.entrySet()) {
            Ticket next = isLed.test(group.getKey()) ? pollFrom(group.getValue(), mayStart) : null;
            if (next != null) {
                groups.putLast(group.getKey(), group.getValue());
                return next;
            }
        }
        return null;
    }

    private static @Nullable Ticket pollFrom(
            SequencedMap<EntityName, ArrayDeque<Ticket>> senders, Predicate<EntityName> mayStart) {
        for (var all = senders.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<EntityName, ArrayDeque<Ticket>> sender = all.next();
            ArrayDeque<Ticket> own = sender.getValue();
            while (!own.isEmpty() && own.element().isObsolete()) {
                own.remove();
            }
            if (own.isEmpty()) {
                all.remove();
            } else if (mayStart.test(sender.getKey())) {
                senders.putLast(sender.getKey(), own);
                return own.remove();
            }
        }
        return null;
    }

    /// The first ticket of each sender.
    Stream<Ticket> firstOfEach(Predicate<GroupId> isLed) {
        return groups.entrySet().stream()
                .filter(group -> isLed.test(group.getKey()))
                .flatMap(group -> group.getValue().values().stream())
                .flatMap(own -> Stream.ofNullable(own.peek()))
                .filter(first -> !first.isObsolete());
    }

    void removeObsolete() {
        for (Map<EntityName, ArrayDeque<Ticket>> senders : groups.values()) {
            senders.values().forEach(own -> own.removeIf(Ticket::isObsolete));
            senders.values().removeIf(ArrayDeque::isEmpty);
        }
        groups.values().removeIf(Map::isEmpty);
    }

    /// Exact after [#removeObsolete].
    boolean isEmpty() {
        return groups.isEmpty();
    }
}

package dev.quorate.internal.client.core;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;

/// The calls that wait for a connection with room, each kind in the order in which they began.
/// Types and procedures take turns (rule G1).
final class WaitingCalls {
    /// Once so many have had to wait again, the later ones would, too. Trying all of a flood would
    /// keep the client from reading replies, and from renewing its session.
    static final int TRIES_MAX = 64;

    /// Calls that need the same places of a connection.
    ///
    /// @param subject their type or procedure; empty if they run no handler
    record Room(ClientCommand.Pool pool, boolean isRead, String subject) {
        static Room of(ClientCommand command) {
            return new Room(
                    command.pool(), command.kind() == ClientCommand.Kind.READ, command.subject());
        }
    }

    private final SequencedMap<Room, NavigableMap<Long, Runnable>> byRoom = new LinkedHashMap<>();
    private long lastNumber;

    /// The place of a new call, which it keeps whenever it waits.
    long nextNumber() {
        return ++lastNumber;
    }

    void add(Room room, long number, Runnable action) {
        byRoom.computeIfAbsent(room, _ -> new TreeMap<>()).put(number, action);
    }

    void remove(Room room, long number) {
        NavigableMap<Long, Runnable> calls = byRoom.get(room);
        if (calls != null) {
            calls.remove(number);
        }
    }

    void clear() {
        byRoom.values().forEach(Map::clear);
    }

    boolean isEmpty() {
        return byRoom.values().stream().allMatch(Map::isEmpty);
    }

    /// One place has become free.
    void wakeFirst(ClientCommand.Pool pool, boolean isRead) {
        for (Map.Entry<Room, NavigableMap<Long, Runnable>> one : byRoom.entrySet()) {
            Room room = one.getKey();
            NavigableMap<Long, Runnable> calls = one.getValue();
            if (room.pool() == pool && room.isRead() == isRead && !calls.isEmpty()) {
                byRoom.putLast(room, calls);
                calls.pollFirstEntry().getValue().run();
                return;
            }
        }
    }

    /// Any number of places may have become free.
    void wakeAll() {
        byRoom.values().removeIf(Map::isEmpty);
        for (NavigableMap<Long, Runnable> calls : List.copyOf(byRoom.values())) {
            int inVain = 0;
            Map.Entry<Long, Runnable> next = calls.firstEntry();
            for (; next != null && inVain < TRIES_MAX; next = calls.higherEntry(next.getKey())) {
                calls.remove(next.getKey());
                next.getValue().run();
                inVain += calls.containsKey(next.getKey()) ? 1 : 0;
            }
        }
    }
}

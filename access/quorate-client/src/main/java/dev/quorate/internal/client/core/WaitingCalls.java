package dev.quorate.internal.client.core;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The calls that wait for a connection with room, each kind in the order in which they began.
final class WaitingCalls {
    /// Once so many have had to wait again, the later ones would, too. Trying all of a flood would
    /// keep the client from reading replies, and from renewing its session.
    static final int TRIES_MAX = 64;

    /// Calls that need the same places of a connection.
    record Room(ClientCommand.Pool pool, boolean isRead) {
        static Room of(ClientCommand command) {
            return new Room(command.pool(), command.kind() == ClientCommand.Kind.READ);
        }
    }

    private final Map<Room, NavigableMap<Long, Runnable>> byRoom = new LinkedHashMap<>();
    private long lastNumber;

    /// The place of a new call, which it keeps whenever it waits.
    long nextNumber() {
        return ++lastNumber;
    }

    void add(Room room, long number, Runnable action) {
        callsOf(room).put(number, action);
    }

    void remove(Room room, long number) {
        callsOf(room).remove(number);
    }

    private NavigableMap<Long, Runnable> callsOf(Room room) {
        return byRoom.computeIfAbsent(room, _ -> new TreeMap<>());
    }

    void clear() {
        byRoom.values().forEach(Map::clear);
    }

    boolean isEmpty() {
        return byRoom.values().stream().allMatch(Map::isEmpty);
    }

    /// One place has become free.
    void wakeFirst(Room room) {
        Map.Entry<Long, Runnable> first = callsOf(room).pollFirstEntry();
        if (first != null) {
            first.getValue().run();
        }
    }

    /// Any number of places may have become free.
    void wakeAll() {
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

package dev.quorate.internal.kv.handler;

import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/// The clients of a node that wait for the same elements, in the order of their arrival. Only one
/// that has a turn watches the keys, so a push wakes one client and not all. While elements are
/// plentiful, each client that leaves passes on two turns. Thread-safe.
final class WaitingLines {
    private static final class Line {
        final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
        final Set<Runnable> watching = new HashSet<>();
    }

    private final Map<List<Bytes>, Line> lines = new HashMap<>();

    /// Asks for a turn, after a client has found nothing. One that has a turn keeps it only if no
    /// other has one.
    ///
    /// @param name equal for clients that compete for the same elements
    /// @param client runs when it gets a turn later
    /// @return whether it has a turn now
    synchronized boolean enter(List<Bytes> name, Runnable client) {
        Line line = lines.computeIfAbsent(name, _ -> new Line());
        boolean hadTurn = line.watching.remove(client);
        if (line.watching.isEmpty()) {
            return line.watching.add(client);
        }
        if (hadTurn) {
            line.waiting.addFirst(client);
        } else {
            line.waiting.add(client);
        }
        return false;
    }

    /// Removes a client, and passes on its turn.
    ///
    /// @param isPlentiful whether it was served without waiting since its turn began
    void leave(List<Bytes> name, Runnable client, boolean isPlentiful) {
        List<Runnable> next = new ArrayList<>(2);
        synchronized (this) {
            Line line = lines.get(name);
            if (line == null) {
                return;
            }
            line.waiting.remove(client);
            if (line.watching.remove(client)) {
                line.waiting.stream()
                        .limit(isPlentiful ? 2 : line.watching.isEmpty() ? 1 : 0)
                        .forEach(next::add);
                next.forEach(line.waiting::remove);
                line.watching.addAll(next);
            }
            if (line.watching.isEmpty()) {
                lines.remove(name);
            }
        }
        next.forEach(Runnable::run);
    }
}

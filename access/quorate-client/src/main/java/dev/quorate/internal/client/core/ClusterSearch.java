package dev.quorate.internal.client.core;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Looks for an open cluster while the client's own is closed: opens a new connection to each given
/// address, which a proxy or DNS may now lead elsewhere. Callers share a search.
final class ClusterSearch {
    private static final long PAUSE_NANOS = ClientTime.SECOND_NANOS / 10;

    /// An address that takes longer may still lead the client to a cluster, but delays no call.
    private static final long LIMIT_NANOS = 2 * ClientTime.SECOND_NANOS;

    private final ClientTimers timers;
    private final Supplier<List<Long>> connect;
    private final Set<Long> connecting = new HashSet<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private ClientTimers.Timer timer = ClientTimers.Timer.NONE;
    private long nextNanos;

    /// @param connect opens the connections, and returns their ids
    ClusterSearch(ClientTimers timers, Supplier<List<Long>> connect) {
        this.timers = timers;
        this.connect = connect;
        nextNanos = timers.nanos();
    }

    /// Begins a search unless one is running, and runs the action at its end.
    void then(Runnable action) {
        if (waiting.isEmpty()) {
            timer = timers.after(Math.max(0, nextNanos - timers.nanos()), this::begin);
        }
        waiting.add(action);
    }

    private void begin() {
        connecting.addAll(connect.get());
        timer = timers.after(connecting.isEmpty() ? 0 : LIMIT_NANOS, this::end);
    }

    /// A connection has found no open cluster.
    void missed(long connection) {
        if (connecting.remove(connection) && connecting.isEmpty()) {
            end();
        }
    }

    void end() {
        timers.cancel(timer);
        connecting.clear();
        nextNanos = timers.nanos() + PAUSE_NANOS;
        List<Runnable> actions = List.copyOf(waiting);
        waiting.clear();
        actions.forEach(Runnable::run);
    }
}

package dev.quorate.internal.sim.differential;

import java.util.Comparator;
import java.util.PriorityQueue;

/// Queue of planned events, ordered by simulated time and then by planning order.
final class Timeline {
    private record Event(long nanos, long order, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(
                    Comparator.comparingLong(Event::nanos).thenComparingLong(Event::order));
    private long nowNanos;
    private long planned;

    long nowNanos() {
        return nowNanos;
    }

    void after(long nanos, Runnable action) {
        events.add(new Event(nowNanos + nanos, planned++, action));
    }

    /// Runs all events up to a time.
    void runUntil(long nanos) {
        while (!events.isEmpty() && events.peek().nanos() <= nanos) {
            Event next = events.remove();
            nowNanos = next.nanos();
            next.action().run();
        }
        nowNanos = nanos;
    }
}

package dev.quorate.internal.client.core;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The time of the present step, and the actions that wait for a later one.
final class ClientTimers {
    /// The deadlines of a flood pass together. Ending all its calls in one step would keep the
    /// client from reading replies, and from renewing its session.
    static final int DEADLINES_PER_STEP_MAX = 64;

    private final TreeMap<Timer, Runnable> pending = new TreeMap<>();
    private final TreeMap<Timer, Runnable> deadlines = new TreeMap<>();
    private ClientTime now;
    private long lastWallMillis;
    private long lastNumber;

    /// Identifies a pending action.
    record Timer(long nanos, long number) implements Comparable<Timer> {
        /// No action.
        static final Timer NONE = new Timer(0, 0);

        @Override
        public int compareTo(Timer other) {
            return nanos == other.nanos
                    ? Long.compare(number, other.number)
                    : Long.signum(nanos - other.nanos);
        }
    }

    ClientTimers(ClientTime start) {
        now = start;
        lastWallMillis = start.wallMillis();
    }

    ClientTime now() {
        return now;
    }

    long nanos() {
        return now.nanos();
    }

    /// Advances to a new reading. Backward jumps of the wall clock are left out, because they would
    /// hide a later suspend.
    void set(ClientTime time) {
        boolean isSetBack = time.wallMillis() < lastWallMillis;
        long passedMillis =
                isSetBack
                        ? (time.nanos() - now.nanos()) / ClientTime.MILLI_NANOS
                        : time.wallMillis() - lastWallMillis;
        lastWallMillis = time.wallMillis();
        now = new ClientTime(time.nanos(), now.wallMillis() + passedMillis);
    }

    Timer after(long delayNanos, Runnable action) {
        return add(pending, delayNanos, action);
    }

    /// Like [#after], for an action that may wait for a further step, and holds up no other one.
    Timer deadlineAfter(long delayNanos, Runnable action) {
        return add(deadlines, delayNanos, action);
    }

    private Timer add(NavigableMap<Timer, Runnable> timers, long delayNanos, Runnable action) {
        Timer timer = new Timer(nanos() + Math.max(0, delayNanos), ++lastNumber);
        timers.put(timer, action);
        return timer;
    }

    void cancel(Timer timer) {
        if (timer.number() != 0 && pending.remove(timer) == null) {
            deadlines.remove(timer);
        }
    }

    void runDue() {
        for (int i = 0; i < DEADLINES_PER_STEP_MAX && untilNanos(deadlines) == 0; i++) {
            deadlines.pollFirstEntry().getValue().run();
        }
        while (untilNanos(pending) == 0) {
            pending.pollFirstEntry().getValue().run();
        }
    }

    /// The time until the next action, at most a limit.
    long untilNextNanos(long maxNanos) {
        return Math.min(maxNanos, Math.min(untilNanos(pending), untilNanos(deadlines)));
    }

    private long untilNanos(NavigableMap<Timer, Runnable> timers) {
        return timers.isEmpty() ? Long.MAX_VALUE : Math.max(0, timers.firstKey().nanos() - nanos());
    }

    /// Exponential backoff with jitter, from 10 ms to a limit.
    static long backoffNanos(int failures, long maxNanos, RandomGenerator random) {
        long ceiling = Math.min(maxNanos, (10 * ClientTime.MILLI_NANOS) << Math.min(failures, 16));
        return ceiling - random.nextLong(ceiling / 2 + 1);
    }
}

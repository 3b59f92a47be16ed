package dev.quorate.client.core;

import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The time of the present step, and the actions that wait for a later one.
final class ClientTimers {
    private final TreeMap<Timer, Runnable> pending = new TreeMap<>();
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
        Timer timer = new Timer(nanos() + Math.max(0, delayNanos), ++lastNumber);
        pending.put(timer, action);
        return timer;
    }

    void cancel(Timer timer) {
        if (timer.number() != 0) {
            pending.remove(timer);
        }
    }

    void runDue() {
        while (!pending.isEmpty() && pending.firstKey().nanos() - nanos() <= 0) {
            pending.pollFirstEntry().getValue().run();
        }
    }

    /// The time until the next action, at most a limit.
    long untilNextNanos(long maxNanos) {
        return pending.isEmpty()
                ? maxNanos
                : Math.min(maxNanos, Math.max(0, pending.firstKey().nanos() - nanos()));
    }

    /// Exponential backoff with jitter, from 10 ms to a limit.
    static long backoffNanos(int failures, long maxNanos, RandomGenerator random) {
        long ceiling = Math.min(maxNanos, (10 * ClientTime.MILLI_NANOS) << Math.min(failures, 16));
        return ceiling - random.nextLong(ceiling / 2 + 1);
    }
}

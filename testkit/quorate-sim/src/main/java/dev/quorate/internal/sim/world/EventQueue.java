package dev.quorate.internal.sim.world;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Queue of planned events, ordered by simulated time and then by planning order, so that a run has
/// exactly one possible order.
///
/// A heap with four children per node in plain arrays. Every event passes through it: a queue of
/// objects took a tenth of the run time.
public final class EventQueue {
    private static final int BRANCHES = 4;

    private long[] times = new long[1024];
    private long[] sequences = new long[1024];
    private @Nullable Runnable[] actions = new @Nullable Runnable[1024];
    private int size;
    private long nowNanos;
    private long planned;
    private long ran;

    /// Simulated nanoseconds since the start of the run.
    public long nowNanos() {
        return nowNanos;
    }

    /// Number of events that have run.
    public long ran() {
        return ran;
    }

    /// Plans an action at a time. An action in the past runs now.
    public void at(long atNanos, Runnable action) {
        if (size == times.length) {
            times = Arrays.copyOf(times, size * 2);
            sequences = Arrays.copyOf(sequences, size * 2);
            actions = Arrays.copyOf(actions, size * 2);
        }
        up(size++, Math.max(atNanos, nowNanos), planned++, action);
    }

    /// Plans an action after a delay in nanoseconds.
    public void after(long delayNanos, Runnable action) {
        at(nowNanos + delayNanos, action);
    }

    /// Runs the next event if it is due by `endNanos`; otherwise advances the time to `endNanos`.
    ///
    /// @return whether an event ran
    public boolean next(long endNanos) {
        if (size == 0 || times[0] > endNanos) {
            nowNanos = Math.max(nowNanos, endNanos);
            return false;
        }
        nowNanos = times[0];
        Runnable action = Objects.requireNonNull(actions[0]);
        removeFirst();
        ran++;
        action.run();
        return true;
    }

    private void removeFirst() {
        size--;
        long time = times[size];
        long sequence = sequences[size];
        Runnable action = actions[size];
        actions[size] = null;
        if (size > 0) {
            down(time, sequence, action);
        }
    }

    /// Inserts an event at the free position `hole` and moves it up.
    private void up(int hole, long time, long sequence, Runnable action) {
        int at = hole;
        while (at > 0) {
            int parent = (at - 1) / BRANCHES;
            // equal times keep their planning order
            if (times[parent] <= time) {
                break;
            }
            move(parent, at);
            at = parent;
        }
        place(at, time, sequence, action);
    }

    /// Inserts an event at the root and moves it down.
    private void down(long time, long sequence, @Nullable Runnable action) {
        int at = 0;
        while (true) {
            int first = at * BRANCHES + 1;
            if (first >= size) {
                break;
            }
            int least = first;
            int end = Math.min(first + BRANCHES, size);
            for (int child = first + 1; child < end; child++) {
                if (isBefore(times[child], sequences[child], times[least], sequences[least])) {
                    least = child;
                }
            }
            if (isBefore(time, sequence, times[least], sequences[least])) {
                break;
            }
            move(least, at);
            at = least;
        }
        place(at, time, sequence, action);
    }

    private static boolean isBefore(long time, long sequence, long otherTime, long otherSequence) {
        return time < otherTime || (time == otherTime && sequence < otherSequence);
    }

    private void move(int from, int to) {
        times[to] = times[from];
        sequences[to] = sequences[from];
        actions[to] = actions[from];
    }

    private void place(int at, long time, long sequence, @Nullable Runnable action) {
        times[at] = time;
        sequences[at] = sequence;
        actions[at] = action;
    }
}

package dev.quorate.internal.core;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Starts requests in batches that grow with the load, so that they share fsyncs, packets and
/// wake-ups of threads (ADR 29).
///
/// The load is the most requests that were in progress at once lately. A batch starts when it has
/// half of them, so that one fills while the other runs. No request waits under a light load, and
/// none longer than [BatchLimits#waitNanos], except for a few writes among many reads: alone, each
/// would have its own fsyncs and packets.
final class RequestBatcher {

    /// A peak of the load counts for one to two of these periods.
    private static final long PERIOD_NANOS = 50_000_000;

    /// Older requests are no load: they wait for a lock or a leader.
    private static final long RUNNING_NANOS = 20_000_000;

    /// After so many consecutive waits for requests that did not come, none waits for a while.
    private static final int MISSES_MAX = 3;

    private static final long PAUSE_NANOS = 500_000_000;

    /// Writes among more reads wait so many times as long.
    private static final int MIXED_FACTOR = 3;

    private final ArrayDeque<Request> waiting = new ArrayDeque<>();
    private final ArrayDeque<Batch> recent = new ArrayDeque<>();

    private BatchLimits limits = BatchLimits.DEFAULT;
    private long waitingBytes;
    private long waitingSinceNanos;

    /// Requests of the recent batches that have not ended, without those of this turn.
    private int running;

    private @Nullable Batch current;
    private int peak;
    private int peakBefore;
    private long periodNanos;

    /// The load of reads, if these are writes.
    private int besides;

    private int misses;
    private long missedNanos;

    /// The requests that one turn has started.
    final class Batch {
        private final long startedNanos;
        private int open;
        private boolean isCounted;

        private Batch(long startedNanos) {
            this.startedNanos = startedNanos;
        }

        /// One of the requests needs no fsync or packet any more.
        void ended() {
            open--;
            running -= isCounted ? 1 : 0;
        }
    }

    void limit(BatchLimits next) {
        limits = next;
    }

    /// Counts the load of the reads, whose callers may write next.
    void besides(RequestBatcher reads, long nowNanos) {
        besides = nowNanos - reads.periodNanos < 2 * PERIOD_NANOS ? reads.load() : 0;
    }

    private int load() {
        return Math.max(peak, peakBefore);
    }

    private boolean isMixed() {
        return besides > load();
    }

    private long waitNanos() {
        return limits.waitNanos() * (isMixed() ? MIXED_FACTOR : 1);
    }

    /// Takes a new request.
    ///
    /// @return whether it starts now; otherwise [#release] passes it on
    boolean startsNow(Request request, long nowNanos) {
        if (waiting.isEmpty()) {
            measure(nowNanos);
            if (size() == 0) {
                join(request, nowNanos);
                return true;
            }
            waitingSinceNanos = nowNanos;
        }
        request.batched();
        waiting.add(request);
        waitingBytes += request.payload().length();
        return false;
    }

    /// Starts the waiting requests, in order, if they have waited enough. Ends the turn's batch.
    void release(long nowNanos, Consumer<Request> start) {
        if (!waiting.isEmpty()) {
            measure(nowNanos);
            boolean isFull = missing() == 0 || waitingBytes >= BatchLimits.BYTES_MAX;
            if (isFull || nowNanos - waitingSinceNanos >= waitNanos()) {
                boolean areFew = isMixed() ? waiting.size() == 1 : 2 * waiting.size() < size();
                learn(!isFull && areFew, nowNanos);
                startAll(nowNanos, start);
            }
        }
        Batch ended = current;
        if (ended != null && ended.open > 0) {
            ended.isCounted = true;
            running += ended.open;
            recent.add(ended);
        }
        current = null;
    }

    /// How many more requests would start the waiting ones; 0 if none waits.
    int missing() {
        return waiting.isEmpty() ? 0 : Math.max(0, size() - waiting.size());
    }

    /// The earlier of `otherNanos` and the time at which [#release] must be called.
    long earlierNanos(long otherNanos) {
        long dueNanos = waitingSinceNanos + waitNanos();
        return !waiting.isEmpty() && dueNanos - otherNanos < 0 ? dueNanos : otherNanos;
    }

    /// The size of a full batch; 0 if no request waits.
    private int size() {
        int load = Math.max(load(), besides);
        return load < limits.loadMin() || misses >= MISSES_MAX || limits.waitNanos() == 0
                ? 0
                : Math.min(Math.ceilDiv(load, 2), BatchLimits.REQUESTS_MAX);
    }

    /// @param isMiss whether the batch has waited for far more requests than have come
    private void learn(boolean isMiss, long nowNanos) {
        misses = isMiss ? misses + 1 : 0;
        if (isMiss) {
            missedNanos = nowNanos;
            peak = 0;
            peakBefore = 0;
        }
    }

    private void startAll(long nowNanos, Consumer<Request> start) {
        waitingBytes = 0;
        for (Request next = waiting.poll(); next != null; next = waiting.poll()) {
            if (!next.hasEnded()) {
                join(next, nowNanos);
                next.parked(nowNanos);
                start.accept(next);
            }
        }
    }

    private void join(Request request, long nowNanos) {
        if (current == null) {
            current = new Batch(nowNanos);
        }
        current.open++;
        request.startedIn(current);
    }

    private void measure(long nowNanos) {
        while (!recent.isEmpty()
                && (recent.getFirst().open == 0
                        || nowNanos - recent.getFirst().startedNanos >= RUNNING_NANOS)) {
            Batch old = recent.removeFirst();
            old.isCounted = false;
            running -= old.open;
        }
        long period = Math.floorDiv(nowNanos, PERIOD_NANOS) * PERIOD_NANOS;
        if (period != periodNanos) {
            peakBefore = period - periodNanos == PERIOD_NANOS ? peak : 0;
            peak = 0;
            periodNanos = period;
        }
        peak = Math.max(peak, running + waiting.size());
        if (misses > 0 && nowNanos - missedNanos >= PAUSE_NANOS) {
            misses = 0;
        }
    }
}

package dev.quorate.node.runtime;

import dev.quorate.node.NodeDurations;
import dev.quorate.node.NodeDurations.Histogram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/// Counts durations in the buckets of [NodeDurations]. One thread records, without locks or atomic
/// additions; any thread reads.
public final class DurationRecorder {
    static final long[] BOUNDS_NANOS =
            NodeDurations.BOUNDS_NANOS.stream().mapToLong(Long::longValue).toArray();

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length + 1);
    private final AtomicLong sumNanos = new AtomicLong();

    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();

    /// Adds a listener, and returns what removes it.
    public Runnable listen(LongConsumer listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    void record(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        counts.setRelease(bucket, counts.getPlain(bucket) + 1);
        sumNanos.setRelease(sumNanos.getPlain() + nanos);
        for (LongConsumer listener : listeners) {
            pass(nanos, listener);
        }
    }

    private void pass(long nanos, LongConsumer listener) {
        try {
            listener.accept(nanos);
        } catch (RuntimeException failure) {
            // an application's metrics must not end the reactor or the journal
            listeners.remove(listener);
            LoggerFactory.getLogger(DurationRecorder.class)
                    .warn("Removed a listener for durations: it has failed", failure);
        }
    }

    public Histogram histogram() {
        List<Long> counted = new ArrayList<>();
        for (int i = 0; i < counts.length(); i++) {
            counted.add(counts.getAcquire(i));
        }
        return new Histogram(counted, sumNanos.getAcquire());
    }
}

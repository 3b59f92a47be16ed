package dev.quorate.internal.node.runtime;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.node.NodeDurations;
import dev.quorate.node.NodeDurations.Histogram;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongConsumer;

/// Counts durations in the buckets of [NodeDurations]. One thread records, without locks or atomic
/// additions; any thread reads.
public final class DurationRecorder {
    static final long[] BOUNDS_NANOS =
            NodeDurations.BOUNDS_NANOS.stream().mapToLong(Long::longValue).toArray();

    private final AtomicLongArray counts = new AtomicLongArray(BOUNDS_NANOS.length + 1);
    private final AtomicLong sumNanos = new AtomicLong();

    private final List<LongConsumer> listeners = new CopyOnWriteArrayList<>();

    /// Adds a listener, and returns what removes it. An exception removes it, too.
    public Runnable listen(LongConsumer listener, UserCode code) {
        String place = "a listener for durations";
        LongConsumer guarded =
                new LongConsumer() {
                    @Override
                    public void accept(long nanos) {
                        code.run(
                                place,
                                () -> listener.accept(nanos),
                                failure -> {
                                    listeners.remove(this);
                                    code.accept(
                                            "Removed " + place + " after an exception", failure);
                                });
                    }
                };
        listeners.add(guarded);
        return () -> listeners.remove(guarded);
    }

    void record(long nanos) {
        int bucket = 0;
        while (bucket < BOUNDS_NANOS.length && nanos > BOUNDS_NANOS[bucket]) {
            bucket++;
        }
        counts.setRelease(bucket, counts.getPlain(bucket) + 1);
        sumNanos.setRelease(sumNanos.getPlain() + nanos);
        for (LongConsumer listener : listeners) {
            listener.accept(nanos);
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

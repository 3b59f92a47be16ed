package dev.quorate.internal.transport.link;

import java.util.concurrent.atomic.LongAdder;

/// Counters of the traffic from one peer. Thread-safe.
final class ReceivedCounters {
    private final LongAdder frames = new LongAdder();
    private final LongAdder bytes = new LongAdder();

    void count(int length) {
        frames.increment();
        bytes.add(length);
    }

    long frames() {
        return frames.sum();
    }

    long bytes() {
        return bytes.sum();
    }
}

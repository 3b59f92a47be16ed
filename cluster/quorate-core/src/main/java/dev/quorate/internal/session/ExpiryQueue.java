package dev.quorate.internal.session;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// A priority queue by time. It is divided into short intervals, because a removal from one large
/// heap misses the processor's caches at every level.
final class ExpiryQueue<T> {
    /// Intervals of 16 ms.
    private static final int INTERVAL_BITS = 14;

    private final ToLongFunction<T> micros;
    private final Comparator<T> order;
    private final TreeMap<Long, PriorityQueue<T>> intervals = new TreeMap<>();
    private long firstMicros = Long.MAX_VALUE;

    /// @param order compares the times first
    ExpiryQueue(ToLongFunction<T> micros, Comparator<T> order) {
        this.micros = micros;
        this.order = order;
    }

    void add(T element) {
        long own = micros.applyAsLong(element);
        intervals
                .computeIfAbsent(own >> INTERVAL_BITS, _ -> new PriorityQueue<>(2, order))
                .add(element);
        firstMicros = Math.min(firstMicros, own);
    }

    /// The earliest time; [Long#MAX_VALUE] if it is empty.
    long firstMicros() {
        return firstMicros;
    }

    /// Removes the first element; there must be one.
    T remove() {
        PriorityQueue<T> first = intervals.firstEntry().getValue();
        T element = first.remove();
        if (first.isEmpty()) {
            intervals.pollFirstEntry();
        }
        firstMicros =
                intervals.isEmpty()
                        ? Long.MAX_VALUE
                        : micros.applyAsLong(intervals.firstEntry().getValue().element());
        return element;
    }
}

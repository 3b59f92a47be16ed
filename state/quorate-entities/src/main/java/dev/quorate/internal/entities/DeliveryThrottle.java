package dev.quorate.internal.entities;

import dev.quorate.types.KeySlot;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicIntegerArray;

/// Decides for how long the deliveries of a slot pause after one that has locked it. The pause lets
/// the sender's own writes through, and delays its messages. Thread-safe.
final class DeliveryThrottle {
    /// If the sender is being written, the pause is this multiple of the delivery's duration.
    /// Otherwise it is this fraction of it, in which a waiting write gets its turn.
    private static final int FACTOR = 4;

    private static final long NANOS_MAX = 100_000_000;

    /// The multiple for a burst. Its backlog grows with any pause, so its writes go first.
    private static final int BURST_FACTOR = 16;

    private static final long BURST_NANOS_MAX = 1_000_000_000;

    /// What a delivery has found in the outbox of a sender.
    enum Backlog {
        /// One delivery could take it all.
        SMALL,
        LARGE,
        /// The sender's writes will soon wait for deliveries.
        ALMOST_FULL;

        static Backlog of(OutboxLayout.Usage usage) {
            if (usage.isAlmostFull()) {
                return ALMOST_FULL;
            }
            return usage.items() < MessageDelivery.MESSAGES_MAX ? SMALL : LARGE;
        }
    }

    /// For each slot, the writes since its last delivery.
    private final AtomicIntegerArray writes = new AtomicIntegerArray(KeySlot.COUNT);

    /// For the slots with a large backlog, the end of that delivery.
    private final Map<Integer, Long> lastNanos = new HashMap<>();

    /// A leader has evaluated a write of a slot.
    void wrote(int slot) {
        writes.incrementAndGet(slot);
    }

    /// The pause after a delivery that has ended now.
    synchronized long after(int slot, long nowNanos, long deliveryNanos, Backlog backlog) {
        long count = Integer.toUnsignedLong(writes.getAndSet(slot, 0));
        Long sinceNanos =
                backlog == Backlog.LARGE ? lastNanos.put(slot, nowNanos) : lastNanos.remove(slot);
        if (count == 0 || backlog == Backlog.ALMOST_FULL) {
            return Math.min(NANOS_MAX, deliveryNanos / FACTOR);
        }
        long pauseNanos = Math.min(NANOS_MAX, FACTOR * deliveryNanos);
        boolean isBurst =
                backlog == Backlog.LARGE
                        && sinceNanos != null
                        && (double) count
                                        * (deliveryNanos + pauseNanos)
                                        / Math.max(1, nowNanos - sinceNanos)
                                > 1.5 * MessageDelivery.MESSAGES_MAX;
        return isBurst ? Math.min(BURST_NANOS_MAX, BURST_FACTOR * deliveryNanos) : pauseNanos;
    }
}

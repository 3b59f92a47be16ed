package dev.quorate.internal.node.runtime;

import dev.quorate.internal.types.Moment;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Reads the monotonic and the wall clock of a node at the same moment.
///
/// The thread may be suspended between the two readings. The wall clock would then seem to jump,
/// which ends leases and makes the node distrust its clock; so both are read again.
final class NodeClock {
    private static final long APART_NANOS_MAX = 1_000_000;
    private static final int READINGS_MAX = 10;

    private final LongSupplier monotonicNanos;
    private final Supplier<Instant> wall;

    NodeClock(LongSupplier monotonicNanos, Supplier<Instant> wall) {
        this.monotonicNanos = monotonicNanos;
        this.wall = wall;
    }

    /// The time of both clocks, not earlier than this call.
    Moment now() {
        for (int reading = 1; ; reading++) {
            long nanos = monotonicNanos.getAsLong();
            Instant shown = wall.get();
            if (monotonicNanos.getAsLong() - nanos <= APART_NANOS_MAX || reading == READINGS_MAX) {
                return new Moment(
                        nanos, shown.getEpochSecond() * 1_000_000 + shown.getNano() / 1_000);
            }
        }
    }
}

package dev.quorate.tables.relation;

import dev.quorate.query.Budget;

/// The memory of one operator, reserved in steps. A small part of the budget is certain, so that
/// the operator makes progress whatever the others hold.
final class Reservation implements AutoCloseable {
    private static final int CERTAIN_DIVISOR = 32;
    private static final long STEP_BYTES_MAX = 64 << 10;

    private final Budget budget;
    private final long stepBytes;
    private long usedBytes;
    private long reservedBytes;

    Reservation(Budget budget) {
        this.budget = budget;
        stepBytes = Math.min(STEP_BYTES_MAX, budget.bytesMax() / 256);
    }

    /// Adds memory, unless the operator should spill instead. The first bytes are never refused.
    boolean tryAdd(long bytes) {
        if (usedBytes + bytes > reservedBytes
                && usedBytes > 0
                && usedBytes + bytes > budget.bytesMax() / CERTAIN_DIVISOR) {
            if (!budget.tryReserve(bytes + stepBytes)) {
                return false;
            }
            reservedBytes += bytes + stepBytes;
        }
        add(bytes);
        return true;
    }

    /// Adds memory that cannot be spilled; returns it if negative.
    void add(long bytes) {
        usedBytes += bytes;
        if (usedBytes > reservedBytes) {
            long more = usedBytes - reservedBytes + stepBytes;
            budget.reserve(more);
            reservedBytes += more;
        }
    }

    /// Returns all; it may be used again.
    @Override
    public void close() {
        budget.release(reservedBytes);
        usedBytes = 0;
        reservedBytes = 0;
    }
}

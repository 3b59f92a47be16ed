package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.sim.world.SimClock;

/// Plans a node's wake-up for its next deadline, which the node's monotonic clock measures.
final class WakeupTimer {
    private final SimNode node;
    private final SimClock clock;
    private long atNanos = Long.MAX_VALUE;

    WakeupTimer(SimNode node, SimClock clock) {
        this.node = node;
        this.clock = clock;
    }

    boolean isPast(long deadline) {
        return deadline != Long.MAX_VALUE
                && deadline - clock.localNanos(node.world().nowNanos()) <= 0;
    }

    /// Plans a wake-up at the deadline. An earlier one that is planned already stays: the clock's
    /// speed may change, and early wake-ups are harmless.
    void set(long deadline) {
        if (deadline == Long.MAX_VALUE) {
            return;
        }
        long wantedNanos = clock.simulatedNanos(deadline);
        if (wantedNanos < atNanos) {
            atNanos = wantedNanos;
            node.plan(wantedNanos - node.world().nowNanos(), () -> fire(wantedNanos));
        }
    }

    private void fire(long planned) {
        if (atNanos == planned) {
            clear();
            node.planWakeup();
        }
    }

    /// Cancels the planned wake-up.
    void clear() {
        atNanos = Long.MAX_VALUE;
    }
}

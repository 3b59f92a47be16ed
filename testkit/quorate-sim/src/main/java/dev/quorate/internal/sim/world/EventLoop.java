package dev.quorate.internal.sim.world;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Runs the events of a simulation for a span of simulated time, or until a condition holds.
public final class EventLoop {
    private static final int EVENTS_PER_CHECK = 32;

    private final World world;

    public EventLoop(World world) {
        this.world = world;
    }

    /// Runs for a span of simulated time.
    public void run(Duration span) {
        long endNanos = world.nowNanos() + span.toNanos();
        long budget = budget(span);
        while (world.events.next(endNanos)) {
            spend(budget);
        }
    }

    /// Runs until the event that makes the condition true.
    ///
    /// @throws Violation.LivenessViolation if the condition is still false after `limit`
    public void runUntil(String what, BooleanSupplier condition, Duration limit) {
        long endNanos = world.nowNanos() + limit.toNanos();
        long budget = budget(limit);
        while (!condition.getAsBoolean()) {
            if (!world.events.next(endNanos)) {
                throw world.stuck(timeout(what, limit));
            }
            spend(budget);
        }
    }

    /// Runs until the condition is true. Checks it only after every 32nd event, because conditions
    /// on the whole cluster are slow to evaluate.
    ///
    /// @param details describes what is missing, for the failure message
    /// @throws Violation.LivenessViolation if the condition is still false after `limit`
    public void await(
            String what, BooleanSupplier condition, Duration limit, Supplier<String> details) {
        long endNanos = world.nowNanos() + limit.toNanos();
        long budget = budget(limit);
        while (!condition.getAsBoolean()) {
            for (int event = 0; event < EVENTS_PER_CHECK; event++) {
                if (!world.events.next(endNanos)) {
                    if (condition.getAsBoolean()) {
                        return;
                    }
                    throw world.stuck(timeout(what, limit) + "; " + details.get());
                }
                spend(budget);
            }
        }
    }

    private static String timeout(String what, Duration limit) {
        return "timed out after %s waiting for %s".formatted(limit, what);
    }

    private long budget(Duration span) {
        return world.events.ran() + world.config.eventsIn(span);
    }

    private void spend(long budget) {
        if (world.events.ran() > budget) {
            throw world.stuck("event budget exceeded: probably an endless loop of events");
        }
    }
}

package dev.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// Load for the JIT compilers, which need minutes if three nodes share two processors with it.
final class WarmUp {
    private static final Duration STEP = Duration.ofSeconds(10);
    private static final int STEPS_MAX = 15;

    /// A step counts as faster from this factor on.
    private static final double FASTER = 1.05;

    /// The loads take turns, so that none undoes at the end what was compiled for the others.
    private static final int PASSES = 3;

    private static final Duration TURN_MIN = Duration.ofMillis(300);

    /// One load on one system.
    interface Step {
        /// Applies it, and returns the requests per second.
        double run(Duration time) throws IOException;
    }

    private WarmUp() {}

    /// Applies a load until two steps were not faster than the best one before.
    ///
    /// @return the most requests per second of a step
    static double untilSteady(Step load) throws IOException {
        double best = 0;
        int notFaster = 0;
        for (int step = 0; step < STEPS_MAX && notFaster < 2; step++) {
            double now = load.run(STEP);
            notFaster += now < best * FASTER ? 1 : 0;
            best = Math.max(best, now);
        }
        return best;
    }

    /// Applies the loads in turn for a time, and each at least once.
    static void during(Duration time, List<Step> loads) throws IOException {
        long endNanos = System.nanoTime() + time.toNanos();
        Duration share = time.dividedBy(Math.max(1L, (long) PASSES * loads.size()));
        Duration turn = share.compareTo(TURN_MIN) < 0 ? TURN_MIN : share;
        for (int i = 0;
                i < loads.size() || (!loads.isEmpty() && System.nanoTime() - endNanos < 0);
                i++) {
            loads.get(i % loads.size()).run(turn);
        }
    }
}

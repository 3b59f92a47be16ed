package dev.quorate.bench;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// How every system is measured.
///
/// @param fill whether all keys are written first
/// @param warmUp of each system; empty for its default
/// @param measured duration of each measurement
/// @param quietMax longest wait for JIT compilation and compaction before idle CPU is measured
/// @param byThread whether the CPU time of Quorate is also measured for each thread
record LoadPlan(
        List<Load> loads,
        DataSet data,
        Fill fill,
        Optional<Duration> warmUp,
        Duration measured,
        int rounds,
        Duration quietMax,
        boolean byThread) {
    enum Fill {
        NONE,
        BEFORE,
        /// Before the warm-up, and as a result of its own.
        MEASURED
    }

    /// Load before each measurement, in which the background work of the previous system ends.
    Duration settle() {
        return Duration.ofMillis(Math.min(measured.toMillis() / 4, 10_000));
    }
}

package dev.quorate.bench;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The CPU time of a system without load.
///
/// @param percent of one processor, per node
/// @param wasQuiet whether JIT compilation and compaction had ended
record IdleCpu(double percent, boolean wasQuiet) {
    private static final Duration WINDOW = Duration.ofSeconds(5);

    /// Time in which the last requests of a load end.
    private static final Duration SETTLE = Duration.ofSeconds(1);

    /// What JIT compilation and compaction of a quiet node use of a window at most: 0.2 %.
    private static final long QUIET_NANOS = WINDOW.toNanos() / 500;

    /// Measures several systems at once, and again while one of them is not quiet.
    ///
    /// @param quietMax after this time no further measurement begins
    static List<IdleCpu> of(List<Subject.Running> systems, Duration quietMax) {
        long endNanos = System.nanoTime() + quietMax.toNanos();
        UsageMeter.pause(SETTLE);
        while (true) {
            List<UsageMeter> meters =
                    systems.stream().map(system -> UsageMeter.byThread(system.pids())).toList();
            meters.forEach(UsageMeter::begin);
            UsageMeter.pause(WINDOW);
            meters.forEach(UsageMeter::end);
            List<IdleCpu> results =
                    IntStream.range(0, systems.size())
                            .mapToObj(i -> of(systems.get(i), meters.get(i)))
                            .toList();
            if (results.stream().allMatch(IdleCpu::wasQuiet) || System.nanoTime() - endNanos >= 0) {
                return results;
            }
        }
    }

    private static IdleCpu of(Subject.Running system, UsageMeter meter) {
        ThreadTimes times = meter.threadTimes();
        long backgroundNanos =
                system.pids().stream()
                        .flatMap(pid ->
                                Stream.of(ThreadKind.JIT, ThreadKind.COMPACTION)
                                        .flatMap(kind -> times.of(pid, kind).stream()))
                        .mapToLong(Long::longValue)
                        .sum();
        return new IdleCpu(
                meter.cpuMicros() / 1e4 / WINDOW.toSeconds() / system.members(),
                backgroundNanos <= QUIET_NANOS * system.members());
    }
}

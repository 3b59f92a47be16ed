package dev.quorate.internal.sim;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Total figures of many runs.
final class RunTotals {
    private long runs;
    private long failures;
    private long simulatedNanos;
    private long events;
    private long checks;
    private long answers;
    private long undecided;
    private final Map<String, Long> runsOf = new TreeMap<>();
    private final Map<String, Long> undecidedOf = new TreeMap<>();

    /// Adds a successful run.
    public void add(Report report) {
        runs++;
        simulatedNanos += report.simulatedNanos();
        events += report.events();
        checks += report.checks();
        answers += report.applied();
        undecided += report.undecided();
        runsOf.merge(report.scenario(), 1L, Long::sum);
        undecidedOf.merge(report.scenario(), (long) report.undecided(), Long::sum);
    }

    /// The scenarios with more undecided histories than two and a tenth of their runs. A checker
    /// that gives up may hide a violation.
    List<String> hardlyChecked() {
        return runsOf.entrySet().stream()
                .filter(one -> undecidedOf.getOrDefault(one.getKey(), 0L) > 2 + one.getValue() / 10)
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Adds a failed run.
    public void fail() {
        runs++;
        failures++;
    }

    /// All figures in one line.
    ///
    /// @param wallNanos real duration of all runs
    public String summary(long wallNanos) {
        double cpuSeconds =
                ProcessHandle.current()
                                .info()
                                .totalCpuDuration()
                                .orElse(Duration.ofNanos(Math.max(1, wallNanos)))
                                .toNanos()
                        / 1e9;
        return String.format(
                Locale.ROOT,
                "%d runs, %d failed: %.0f s simulated in %.1f s (%.0f × real time, %.0f × CPU"
                    + " time), %d events (%.0f per CPU second), %d checks, %d answers, %d histories"
                    + " undecided",
                runs,
                failures,
                simulatedNanos / 1e9,
                wallNanos / 1e9,
                simulatedNanos / (double) Math.max(1, wallNanos),
                simulatedNanos / 1e9 / Math.max(0.001, cpuSeconds),
                events,
                events / Math.max(0.001, cpuSeconds),
                checks,
                answers,
                undecided);
    }
}

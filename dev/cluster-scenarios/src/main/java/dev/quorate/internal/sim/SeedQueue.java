package dev.quorate.internal.sim;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hands out the runs of a search to its threads. The scenario with the fewest simulated events so
/// far is next, so that cheap scenarios get more seeds in the same time. Thread-safe.
final class SeedQueue {
    /// A scenario with one of its seeds.
    record Run(NamedRun scenario, long seed) {}

    private static final class Progress {
        final NamedRun scenario;
        long started;
        long ended;
        long events;

        Progress(NamedRun scenario) {
            this.scenario = scenario;
        }

        /// Counts each run in progress like an average one.
        double expectedEvents() {
            return ended == 0 ? started : (double) events / ended * started;
        }
    }

    private final List<Progress> scenarios;
    private final long firstSeed;
    private final long seedsMin;
    private final long eventsMin;

    /// Each scenario gets consecutive seeds, until it has reached both minimums.
    SeedQueue(List<NamedRun> scenarios, long firstSeed, long seedsMin, long eventsMin) {
        this.scenarios = scenarios.stream().map(Progress::new).toList();
        this.firstSeed = firstSeed;
        this.seedsMin = seedsMin;
        this.eventsMin = eventsMin;
    }

    /// Null if no scenario needs another run.
    synchronized @Nullable Run next() {
        return scenarios.stream()
                .filter(one -> one.started < seedsMin || one.events < eventsMin)
                .min(Comparator.comparingDouble(Progress::expectedEvents))
                .map(one -> new Run(one.scenario, firstSeed + one.started++))
                .orElse(null);
    }

    synchronized void ended(Run run, long events) {
        for (Progress one : scenarios) {
            if (one.scenario.equals(run.scenario())) {
                one.ended++;
                one.events += Math.max(1, events);
            }
        }
    }
}

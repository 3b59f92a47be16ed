package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs new seeds of all scenarios: as many as the time allows, but at least one each and a given
/// number. The first seed follows from the commit, so that every machine runs the same ones.
///
/// System properties: `sim.seeds` (maximum number of runs, 2000), `sim.seedsMin` (minimum, 300),
/// `sim.seconds` (time after which the minimum is enough, 90), `sim.base` (first seed).
@Tag("sized")
class FreshSeedsTest {
    private static final long RUNS_MAX = Long.getLong("sim.seeds", 2_000);
    private static final long RUNS_MIN =
            Math.min(
                    RUNS_MAX,
                    Math.max(Scenario.values().length, Long.getLong("sim.seedsMin", 300)));
    private static final long SECONDS = Long.getLong("sim.seconds", 90);

    @Test
    void freshSeedsFindNoViolation() {
        long base = base();
        long began = System.nanoTime();
        RunTotals totals = new RunTotals();
        Scenario[] scenarios = Scenario.values();
        while (totals.runs() < RUNS_MAX
                && (totals.runs() < RUNS_MIN
                        || System.nanoTime() - began < SECONDS * 1_000_000_000L)) {
            int at = (int) (totals.runs() % scenarios.length);
            totals.add(scenarios[at].run(base + totals.runs() / scenarios.length));
        }
        System.getLogger("fresh seeds")
                .log(
                        Level.INFO,
                        "from 0x%x: %s".formatted(base, totals.summary(System.nanoTime() - began)));
        assertThat(totals.runs()).isGreaterThanOrEqualTo(RUNS_MIN);
    }

    private static long base() {
        Long given = Long.getLong("sim.base");
        return given != null ? given : commit().map(FreshSeedsTest::seedOf).orElse(1L);
    }

    private static long seedOf(String commit) {
        return Long.parseUnsignedLong(commit.substring(0, 10), 16) << 12;
    }

    private static Optional<String> commit() {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "HEAD").start();
            String id =
                    new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            return git.waitFor() == 0 && id.matches("[0-9a-f]{40}")
                    ? Optional.of(id)
                    : Optional.empty();
        } catch (IOException noGit) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}

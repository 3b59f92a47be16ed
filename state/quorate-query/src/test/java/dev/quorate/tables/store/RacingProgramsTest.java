package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.Report;
import dev.quorate.internal.sim.SimCluster;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// System properties: `tables.seeds` (the number of seeds) and `test.seed` (the first one).
@Tag("sized")
@Tag("always")
class RacingProgramsTest {
    private final Set<String> reached = new TreeSet<>();
    private final ApplicationScenario scenario =
            new ApplicationScenario() {
                @Override
                public String label() {
                    return "tables";
                }

                @Override
                public void play(SimCluster cluster) {
                    new RacingPrograms(cluster, reached).play();
                }
            };

    private Report run(long seed) {
        try {
            return scenario.run(seed);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError("replay with -Dtables.seeds=1 -Dtest.seed=" + seed, failure);
        }
    }

    @Test
    void aSeedGivesTheSameRunEachTime() {
        Report first = run(1);
        assertThat(run(1)).isEqualTo(first);
    }

    @Test
    @Tag("full")
    void theScenarioReachesEverySituation() {
        Set<String> all =
                Set.of(
                        "older program",
                        "snapshot",
                        "drop",
                        "row of dropped",
                        "row of old1",
                        "MISPLACED");
        for (long seed = 1; seed <= 50 && !reached.containsAll(all); seed++) {
            var _ = run(seed);
        }
        assertThat(reached).containsAll(all);
    }

    /// Its replicas converge while an election is under way.
    @Test
    @Tag("full")
    void aSeedThatOnceFailedPasses() {
        assertThatCode(() -> scenario.replay("855657183375367@1")).doesNotThrowAnyException();
    }

    @Test
    void racingProgramsLoseNoRowOrColumn() {
        long first = Long.getLong("test.seed", 1);
        for (long seed = first; seed < first + Long.getLong("tables.seeds", 1); seed++) {
            var _ = run(seed);
        }
    }
}

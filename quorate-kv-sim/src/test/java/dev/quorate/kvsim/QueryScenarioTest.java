package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Report;
import dev.quorate.sim.SimCluster;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// System properties: `queries.seeds` (seeds of each scenario) and `sim.base` (the first one).
class QueryScenarioTest {
    @Test
    void aSeedGivesTheSameRunEachTime() {
        Report first = QueryScenario.QUERIES.run(2);
        assertThat(first).isEqualTo(QueryScenario.QUERIES.run(2));
    }

    @Test
    @Tag("full")
    void seedsFindNoViolationAndReachEveryKindOfQuery() {
        Map<String, Integer> counts = new TreeMap<>();
        long first = Long.getLong("sim.base", 1);
        for (QueryScenario scenario : QueryScenario.values()) {
            ApplicationScenario counting =
                    new ApplicationScenario() {
                        @Override
                        public String label() {
                            return scenario.label();
                        }

                        @Override
                        public void play(SimCluster cluster) {
                            scenario.playCounting(cluster)
                                    .forEach((what, count) ->
                                            counts.merge(what, count, Integer::sum));
                        }
                    };
            for (long seed = first; seed < first + Long.getLong("queries.seeds", 25); seed++) {
                counting.run(seed);
            }
        }
        System.getLogger("queries").log(System.Logger.Level.INFO, counts.toString());
        counts.values().removeIf(count -> count == 0);
        assertThat(counts)
                .containsKeys(
                        "gather",
                        "partial",
                        "retry",
                        "stream",
                        "job",
                        "one moment",
                        "complete snapshot",
                        "call",
                        "at least",
                        "spilled",
                        "restart",
                        "failure");
    }
}

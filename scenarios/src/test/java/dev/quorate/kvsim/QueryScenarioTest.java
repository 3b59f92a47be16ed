package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.Report;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What fixed seeds cover; [FreshSeedsTest] runs new ones.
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

        for (QueryScenario scenario : QueryScenario.values()) {
            counts.putAll(scenario.count(1, 25));
        }

        assertThat(counts)
                .containsKeys(
                        "gather",
                        "partial",
                        "retry",
                        "stream",
                        "job",
                        "one moment",
                        "cut",
                        "validation",
                        "move within a cut",
                        "complete snapshot",
                        "call",
                        "at least",
                        "spilled",
                        "restart",
                        "failure");
    }
}

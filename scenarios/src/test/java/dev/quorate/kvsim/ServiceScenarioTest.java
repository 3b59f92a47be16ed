package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.Report;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What fixed seeds cover; [FreshSeedsTest] runs new ones.
@Tag("full")
class ServiceScenarioTest {
    @Test
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();

        for (ServiceScenario scenario : ServiceScenario.values()) {
            counts.putAll(scenario.count(1, 20));
        }

        assertThat(counts)
                .containsKeys(
                        "backups",
                        "restores",
                        "restores of undivided states",
                        "recoveries",
                        "decisions without classes");
    }

    @ParameterizedTest
    @EnumSource
    void aSeedGivesTheSameRunEachTime(ServiceScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }
}

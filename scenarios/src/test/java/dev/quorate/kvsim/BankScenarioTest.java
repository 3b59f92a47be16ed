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
class BankScenarioTest {
    @Test
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();

        for (BankScenario scenario : BankScenario.values()) {
            counts.putAll(scenario.count(1, 10));
        }

        assertThat(counts)
                .containsKeys(
                        "calls",
                        "backups",
                        "moments",
                        "restores",
                        "recoveries",
                        "continued archives",
                        "whole archives");
    }

    @ParameterizedTest
    @EnumSource
    void aSeedGivesTheSameRunEachTime(BankScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }
}

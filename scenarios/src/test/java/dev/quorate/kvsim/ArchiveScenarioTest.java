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
class ArchiveScenarioTest {
    @Test
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();

        for (ArchiveScenario scenario : ArchiveScenario.values()) {
            counts.putAll(scenario.count(1, 20));
        }

        assertThat(counts)
                .containsKeys(
                        "power failures",
                        "moments",
                        "packs",
                        "deleted backups",
                        "verified backups",
                        "found damage",
                        "reported gaps",
                        "followed transactions",
                        "readers that begin again");
    }

    @ParameterizedTest
    @EnumSource
    void aSeedGivesTheSameRunEachTime(ArchiveScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }
}

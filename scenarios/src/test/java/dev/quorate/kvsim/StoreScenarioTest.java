package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What fixed seeds cover; [FreshSeedsTest] runs new ones.
class StoreScenarioTest {
    @Test
    @Tag("full")
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();

        for (StoreScenario scenario : StoreScenario.values()) {
            // these take several times as long
            boolean isSlow =
                    scenario == StoreScenario.STORE_OUTAGE || scenario == StoreScenario.STORE_PAGES;
            counts.putAll(scenario.count(1, isSlow ? 4 : 40));
        }

        assertThat(counts)
                .containsKeys(
                        "calls",
                        "present scripts",
                        "flushed scripts",
                        "cancellations",
                        "outages",
                        "backups",
                        "restores",
                        "cancelled restores",
                        "recoveries",
                        "recoveries with copies");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aSeedGivesTheSameRunEachTime(StoreScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }

    @TestFactory
    Stream<DynamicTest> seedsThatOnceFailedPass() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/regressions.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line ->
                        DynamicTest.dynamicTest(
                                line,
                                () -> {
                                    String[] words = line.split(" +", 3);
                                    StoreSimMain.scenario(words[0]).run(Long.decode(words[1]));
                                }));
    }
}

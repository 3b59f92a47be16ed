package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Report;
import dev.quorate.sim.SimCluster;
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

/// System properties: `store.seeds` (seeds of each scenario) and `sim.base` (the first one).
class StoreScenarioTest {
    @Test
    @Tag("full")
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();
        long first = Long.getLong("sim.base", 1);
        for (StoreScenario scenario : StoreScenario.values()) {
            // an outage takes ten times as long
            long seeds =
                    Long.getLong("store.seeds", scenario == StoreScenario.STORE_OUTAGE ? 4 : 40);
            for (long seed = first; seed < first + seeds; seed++) {
                new Counting(scenario, counts).run(seed);
            }
        }
        System.getLogger("store seeds").log(System.Logger.Level.INFO, counts.toString());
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

    private record Counting(StoreScenario scenario, Map<String, Integer> counts)
            implements ApplicationScenario {
        @Override
        public String label() {
            return scenario.label();
        }

        @Override
        public void play(SimCluster cluster) {
            scenario.playCounting(cluster)
                    .forEach((what, count) -> counts.merge(what, count, Integer::sum));
        }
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

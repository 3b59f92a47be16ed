package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Report;
import dev.quorate.sim.SimCluster;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// System properties: `bank.seeds` (seeds of each scenario) and `sim.base` (the first one).
@Tag("full")
class BankScenarioTest {
    @Test
    void seedsFindNoViolationAndReachEveryKindOfOperation() {
        Map<String, Integer> counts = new TreeMap<>();
        long first = Long.getLong("sim.base", 1);
        for (BankScenario scenario : BankScenario.values()) {
            for (long seed = first; seed < first + Long.getLong("bank.seeds", 10); seed++) {
                new Counting(scenario, counts).run(seed);
            }
        }
        System.getLogger("bank seeds").log(System.Logger.Level.INFO, counts.toString());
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

    private record Counting(BankScenario scenario, Map<String, Integer> counts)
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
    void aSeedGivesTheSameRunEachTime(BankScenario scenario) {
        Report first = scenario.run(6);
        assertThat(scenario.run(6)).isEqualTo(first);
    }
}

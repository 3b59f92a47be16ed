package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Report;
import dev.quorate.sim.SimCluster;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// System properties: `transactions.seeds` (seeds of each scenario) and `sim.base` (the first one).
class TransactionScenarioTest {
    private final Map<String, Integer> counts = new TreeMap<>();

    private void run(TransactionScenario scenario, long seed) {
        new ApplicationScenario() {
            @Override
            public String label() {
                return scenario.label();
            }

            @Override
            public void play(SimCluster cluster) {
                scenario.playCounting(cluster)
                        .forEach((what, count) -> counts.merge(what, count, Integer::sum));
            }
        }.run(seed);
    }

    @Test
    void aSeedGivesTheSameRunEachTime() {
        Report first = TransactionScenario.TRANSACTIONS.run(2);
        assertThat(first).isEqualTo(TransactionScenario.TRANSACTIONS.run(2));
    }

    @Test
    @Tag("full")
    void seedsFindNoViolationAndReachEveryKindOfCall() {
        long first = Long.getLong("sim.base", 1);
        for (TransactionScenario scenario : TransactionScenario.values()) {
            counts.clear();
            for (long seed = first; seed < first + Long.getLong("transactions.seeds", 25); seed++) {
                run(scenario, seed);
            }
            System.getLogger(scenario.label()).log(System.Logger.Level.INFO, counts.toString());
            assertThat(counts)
                    .as(scenario.label())
                    .containsKeys(
                            "transaction",
                            "repeated transaction",
                            "staged transaction",
                            "reading transaction",
                            "write",
                            "read");
        }
    }

    @Test
    @Tag("full")
    void coordinatorsAndLeadersAreKilledAfterEveryKindOfEntry() {
        long wanted = 2L * TransactionFaults.KINDS.size();
        for (long seed = 1; kills() < wanted && seed < 1_000; seed++) {
            run(TransactionScenario.TRANSACTIONS_KILL, seed);
        }
        assertThat(kills()).isEqualTo(wanted);
    }

    private long kills() {
        return counts.keySet().stream().filter(what -> what.contains("killed")).count();
    }
}

package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kvsim.transactions.TransactionFaults;
import dev.quorate.internal.sim.Report;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fixed seeds; `./build seeds` runs new ones.
class TransactionScenarioTest {
    private final Map<String, Integer> counts = new TreeMap<>();

    @Test
    void aSeedGivesTheSameRunEachTime() {
        Report first = TransactionScenario.TRANSACTIONS.run(2);
        assertThat(first).isEqualTo(TransactionScenario.TRANSACTIONS.run(2));
    }

    @Test
    @Tag("full")
    void coordinatorsAndLeadersAreKilledAfterEveryKindOfEntry() {
        long wanted = 2L * TransactionFaults.KINDS.size();
        for (long seed = 1; kills() < wanted && seed < 1_000; seed++) {
            counts.putAll(TransactionScenario.TRANSACTIONS_KILL.count(seed, 1));
        }
        assertThat(kills()).isEqualTo(wanted);
    }

    private long kills() {
        return counts.keySet().stream().filter(what -> what.contains("killed")).count();
    }
}

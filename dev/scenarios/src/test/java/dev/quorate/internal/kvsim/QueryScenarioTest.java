package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.Report;
import org.junit.jupiter.api.Test;

/// Fixed seeds; `./build seeds` runs new ones.
class QueryScenarioTest {
    @Test
    void aSeedGivesTheSameRunEachTime() {
        Report first = QueryScenario.QUERIES.run(2);
        assertThat(first).isEqualTo(QueryScenario.QUERIES.run(2));
    }
}

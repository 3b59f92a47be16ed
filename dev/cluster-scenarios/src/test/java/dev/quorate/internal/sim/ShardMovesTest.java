package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// VShards move between groups while clients work; the scenario checks every answer.
///
/// Rule R19: otherwise a lagging replica of the source would reply with stale values.
@Tag("full")
@Tag("always")
class ShardMovesTest {
    @Test
    void shardsArriveUnderFaults() {
        int moved = 0;
        int merged = 0;
        for (long seed = 1; seed <= Long.getLong("seeds", 20); seed++) {
            Simulation played =
                    Scenario.SHARDS.play(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));
            moved += played.shards.moved();
            merged += played.shards.merged();
        }
        assertThat(moved).isGreaterThan(20);
        assertThat(merged).isGreaterThan(2);
    }

    @Test
    void theClusterSpreadsAnUnevenLoadUnderFaults() {
        int decisions = 0;
        int splits = 0;
        for (long seed = 1; seed <= Long.getLong("seeds", 20); seed++) {
            Simulation played =
                    Scenario.BALANCE.play(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));
            decisions += played.shards.load.decisions();
            splits += played.shards.load.splits();
        }
        assertThat(decisions).isGreaterThan(20);
        assertThat(splits).isGreaterThan(5);
    }
}

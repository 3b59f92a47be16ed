package dev.quorate.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.ApplicationScenario;
import dev.quorate.sim.Report;
import dev.quorate.sim.SimCluster;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// System properties: `slots.seeds` (seeds of each scenario) and `sim.base` (the first one).
class CrossSlotScenarioTest {
    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void seedsHaveASerialOrder(CrossSlotScenario scenario) {
        Map<String, Integer> counts = new TreeMap<>();
        long first = Long.getLong("sim.base", 1);
        int seeds =
                Integer.getInteger(
                        "slots.seeds", scenario == CrossSlotScenario.STORE_LARGE ? 4 : 10);
        for (long seed = first; seed < first + seeds; seed++) {
            new Counting(scenario, counts).run(seed);
        }
        System.getLogger(scenario.label()).log(System.Logger.Level.INFO, counts.toString());
        assertThat(counts)
                .containsKeys(
                        "calls",
                        "intact watches",
                        "aborted watches",
                        "messages",
                        "present scripts");
        // faults and large requests leave too few calls for rare events
        if (scenario == CrossSlotScenario.STORE_SLOTS_CALM) {
            assertThat(counts).containsKey("flushed scripts");
        }
        assertThat(counts.get("serial histories")).isGreaterThanOrEqualTo(seeds * 8 / 10);
        assertThat(counts.containsKey("large replies"))
                .isEqualTo(scenario == CrossSlotScenario.STORE_LARGE);
        if (scenario.label().endsWith("calm")) {
            assertThat(counts).containsKey("subscribers that lost messages");
        }
        Report once = scenario.run(first);
        assertThat(scenario.run(first)).isEqualTo(once);
    }

    private record Counting(CrossSlotScenario scenario, Map<String, Integer> counts)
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
    @CsvSource(
            delimiter = '|',
            value = {"[1,2]|SERIAL", "[nil,nil]|SERIAL", "[1,nil]|IMPOSSIBLE"})
    void theOracleNoticesATornWrite(String read, SerialHistory.Verdict verdict) {
        SerialHistory history = new SerialHistory();
        history.begin(call(RedisCall.Kind.WRITE, "mset", "a", "1", "b", "2"), Set.of());
        history.replied(history.begin(call(RedisCall.Kind.READ, "mget", "a", "b"), Set.of()), read);
        assertThat(history.check()).isEqualTo(verdict);
    }

    private static RedisCall call(RedisCall.Kind kind, String... words) {
        return new RedisCall(kind, new VShardId(0), List.of(List.of(words)));
    }
}

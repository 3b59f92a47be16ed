package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.SerialHistory;
import dev.quorate.internal.sim.Report;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What fixed seeds cover; `./build seeds` runs new ones.
class CrossSlotScenarioTest {
    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void seedsHaveASerialOrder(CrossSlotScenario scenario) {
        int seeds = scenario == CrossSlotScenario.STORE_VIEWS ? 4 : 10;
        Map<String, Integer> counts = scenario.count(1, seeds);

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
        assertThat(counts.get("serial histories")).isEqualTo(seeds);
        assertThat(counts.containsKey("large replies"))
                .isEqualTo(scenario == CrossSlotScenario.STORE_LARGE);
        if (scenario.label().endsWith("calm")) {
            assertThat(counts).containsKey("subscribers that lost messages");
        }
        Report once = scenario.run(1);
        assertThat(scenario.run(1)).isEqualTo(once);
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

    @Test
    void twoKeysOfTheScenarioShareALock() {
        assertThat(
                        CrossSlotMix.IN_TWO_SLOTS.subList(0, 2).stream()
                                .map(start -> LockSet.keyOf(0, Bytes.utf8(start + "n")))
                                .distinct())
                .hasSize(1);
    }

    private static RedisCall call(RedisCall.Kind kind, String... words) {
        return new RedisCall(kind, new VShardId(0), List.of(List.of(words)));
    }
}

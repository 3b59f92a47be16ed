package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.SimCluster;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A run of [SenderBurst] takes ten seconds, so it is not among the scenarios of `quorate sim`.
@Tag("full")
class SenderBurstTest {
    private static final class Bursts implements CountingScenario {
        @Override
        public String label() {
            return "messages-burst";
        }

        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return new SenderBurst(cluster).play();
        }
    }

    @Test
    void aBurstFillsItsOutboxAndAllMessagesArriveInOrder() {
        // not every seed has a burst
        Set<String> reached = new TreeSet<>();
        for (int seed = 1; seed <= 4 || (seed <= 16 && !reached.contains("bursts")); seed++) {
            reached.addAll(new Bursts().run(seed).reached().keySet());
        }
        assertThat(reached).contains("bursts", "full outboxes");
    }
}

package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedQueueTest {
    private static final NamedRun CHEAP = Scenario.CALM.asNamed();
    private static final NamedRun COSTLY = Scenario.STORM.asNamed();

    @Test
    void aCheapScenarioGetsFurtherSeedsUntilItHasEnoughEvents() {
        List<String> runs = take(new SeedQueue(List.of(CHEAP, COSTLY), 5, 2, 40), 100);

        assertThat(runs)
                .containsExactly("calm 5", "storm 5", "calm 6", "calm 7", "calm 8", "storm 6");
    }

    @Test
    void withoutALimitAllScenariosGetEqualNumbersOfEvents() {
        List<String> runs = take(new SeedQueue(List.of(CHEAP, COSTLY), 1, Long.MAX_VALUE, 0), 33);

        assertThat(runs).filteredOn(run -> run.startsWith("storm")).hasSize(3);
    }

    private static List<String> take(SeedQueue queue, int count) {
        List<String> runs = new ArrayList<>();
        for (SeedQueue.Run run = queue.next();
                run != null && runs.size() < count;
                run = queue.next()) {
            runs.add(run.scenario().label() + " " + run.seed());
            queue.ended(run, run.scenario().equals(CHEAP) ? 10 : 100);
        }
        return runs;
    }
}

package dev.quorate.internal.kvsim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlainPortScenarioTest {
    @Test
    void writesInDoubtTakeEffectOnceAndFailedWatchesGuard() {
        assertThat(PlainPortScenario.STORE_DOUBT.count(1, 4))
                .containsKeys("writes", "applied writes in doubt", "failed watches");
    }

    @Test
    @Tag("full")
    void aReadOnViewsNeedsOneAttemptAndHoldsNoWriterBack() {
        assertThat(PlainPortScenario.STORE_VIEW_READS.count(1, 2))
                .containsKeys("reads with one attempt", "live pairs", "expired pairs");
    }

    @Test
    @Tag("full")
    void noGreedyClientMakesAModestOneFail() {
        assertThat(PlainPortScenario.STORE_GREEDY.count(1, 3))
                .containsKeys(
                        "wide_scripts",
                        "long_command",
                        "late replies",
                        "late commits",
                        "waits beyond two deadlines");
    }

    @Test
    @Tag("full")
    void theLogEntriesOfARequestDoNotGrowWithItsKeys() {
        assertThat(PlainPortScenario.STORE_WIDE.count(1, 2))
                .containsKeys("measured requests", "competitions");
    }

    @Test
    void transactionsOnDifferentKeysDoNotWaitAndStarveNothing() {
        assertThat(PlainPortScenario.STORE_APART.count(1, 2))
                .containsKeys("pipelines", "transactions", "shared slots", "whole slots");
    }

    @Test
    @Tag("full")
    void clientsLeaveOnlyANodeThatCannotServeThem() {
        Set<String> faults = new TreeSet<>(List.of("CUT_OFF", "DISK", "CRASH", "ALL_DISKS"));
        for (int seed = 1; seed <= 64 && !faults.isEmpty(); seed++) {
            faults.removeAll(PlainPortScenario.STORE_LEAVING.count(seed, 1).keySet());
        }
        assertThat(faults).isEmpty();
    }

    @Test
    @Tag("full")
    void commandsOnAllKeysLeaveNoGroupOutWhileMastersChange() {
        assertThat(PlainPortScenario.STORE_MASTERS.count(1, 12))
                .containsKeys(
                        "RETURN", "NO_LEADERS", "NO_PORT", "listings", "exact listings", "flushes");
    }
}

package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.operator.SyntheticLoad;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The cluster finds uneven load and remedies it without an operator, while clients work.
@Tag("full")
class LoadTest {
    private static Simulation cluster(int groups) {
        Simulation simulation = new Simulation("load", 7, SimConfig.ordinary(3, groups)).startAll();
        return Scenario.upgraded(simulation, 3).startClients();
    }

    @Test
    void aHotGroupIsFoundAndSplitAndItsLoadSpreads() {
        Simulation simulation = cluster(1);
        SyntheticLoad load = simulation.shards.load;
        load.start();
        assertThat(load.busiestPercent()).isEqualTo(100);

        simulation.runUntil(
                "the only group to pass half of its load to a new one",
                () -> load.splits() == 1 && load.busiestPercent() <= 55,
                Duration.ofMinutes(2));

        assertThat(simulation.newestView().decisions().rows().getFirst().decision().cause())
                .startsWith("the state machine of g1 worked");
        simulation.settle();
    }

    @Test
    void aLargeGroupIsSplitAlthoughItIsIdle() {
        Simulation simulation = cluster(1);
        SyntheticLoad load = simulation.shards.load;
        load.idle();
        load.storeMuch();
        load.start();

        simulation.runUntil("a split", () -> load.splits() == 1, Duration.ofMinutes(2));
        simulation.runUntil("balance", load.balanced(), Duration.ofMinutes(2));

        assertThat(simulation.newestView().decisions().rows().getFirst().decision().cause())
                .endsWith("and groups are split from 16384 MiB on");
        simulation.settle();
    }

    @Test
    void theGroupThatWasSplitOffIsMergedAgainWhenTheLoadIsLongGone() {
        Simulation simulation = cluster(1);
        SyntheticLoad load = simulation.shards.load;
        load.start();
        simulation.runUntil("a split", () -> load.splits() == 1, Duration.ofMinutes(2));

        load.idle();
        simulation.stopClients().run(Duration.ofMinutes(25));
        assertThat(load.splits()).isEqualTo(1);
        simulation.runUntil("a merge", () -> load.splits() == 0, Duration.ofMinutes(10));

        assertThat(simulation.newestView().decisions().rows().getLast().decision().cause())
                .endsWith("have had next to nothing to do for half an hour");
        simulation.settle();
    }

    @Test
    void leadersLeaveANodeWithASlowDiskAndReturn() {
        Simulation simulation = cluster(3);
        simulation.runUntil(
                "a leader after the upgrade",
                () -> simulation.leader(new GroupId(1)).isPresent(),
                Duration.ofSeconds(30));
        NodeId slow = simulation.leader(new GroupId(1)).orElseThrow();
        simulation.shards.load.slowDisk(slow);
        simulation.shards.load.start();

        simulation.runUntil(
                "leaders elsewhere", () -> led(simulation, slow) == 0, Duration.ofMinutes(5));

        simulation.shards.load.slowDisk(new NodeId(99));
        simulation.runUntil(
                "a leader on the recovered node",
                () -> led(simulation, slow) == 1,
                Duration.ofMinutes(5));
        simulation.settle();
    }

    private static int led(Simulation simulation, NodeId node) {
        int led = 0;
        for (int group = 1; group <= 3; group++) {
            led += simulation.leader(new GroupId(group)).filter(node::equals).isPresent() ? 1 : 0;
        }
        return led;
    }
}

package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Networks in which only some nodes reach a majority: the group must keep a leader.
class TopologyScenarioTest {
    private static final int NODES = 5;
    private static final Duration STEP = Duration.ofMillis(50);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    @Tag("full")
    void aStarKeepsALeader(long centre) {
        Simulation sim = busy(40 + centre, NODES).run(SECOND);
        keep(sim, (a, b) -> a == centre || b == centre);

        assertThat(ledPercent(sim)).as("time with a leader, in percent").isGreaterThan(95);
        sim.settle();
    }

    @ParameterizedTest
    @ValueSource(longs = {51, 52, 53})
    void aRingKeepsALeader(long seed) {
        Simulation sim = busy(seed, NODES).run(SECOND);
        keep(sim, (a, b) -> Math.floorMod(a - b, NODES) == 1 || Math.floorMod(b - a, NODES) == 1);

        assertThat(ledPercent(sim)).as("time with a leader, in percent").isGreaterThan(95);
        sim.settle();
    }

    /// Cuts all links except those for which the predicate holds.
    private static void keep(Simulation sim, BiPredicate<Long, Long> linked) {
        for (long from = 1; from <= NODES; from++) {
            for (long to = 1; to <= NODES; to++) {
                if (from != to && !linked.test(from, to)) {
                    sim.cut(new NodeId(from), new NodeId(to));
                }
            }
        }
    }

    /// Share of a minute in which the group has a leader that has committed in its term, after the
    /// first election.
    private static long ledPercent(Simulation sim) {
        sim.run(SECOND.multipliedBy(5));
        int steps = 1_200;
        int led = 0;
        for (int i = 0; i < steps; i++) {
            sim.run(STEP);
            led += sim.isLed(G1) ? 1 : 0;
        }
        return led * 100L / steps;
    }
}

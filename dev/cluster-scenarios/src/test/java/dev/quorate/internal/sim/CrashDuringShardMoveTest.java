package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.cluster.CrashPoint;
import dev.quorate.internal.sim.cluster.CrashPoint.Step;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Crashes a leader at every effect and in every force of the journal, one after the other, while a
/// vShard moves from one group to another and clients use it. The vShard must always arrive, and
/// every answer must be right.
///
/// Checks rule R16.
@Tag("full")
@Tag("always")
class CrashDuringShardMoveTest {
    private static final GroupId SOURCE = new GroupId(1);
    private static final GroupId TARGET = new GroupId(2);
    private static final VShardId MOVING = new VShardId(0);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /// Tests every nth step; 1 tests all, which takes a minute.
    private static final long STRIDE = Long.getLong("sim.stride", 3);

    @TestFactory
    Stream<DynamicTest> theVShardArrivesWhereverALeaderCrashes() {
        return Stream.of(
                crashTests("the leader of the source", SOURCE),
                crashTests("the leader of the target", TARGET),
                crashTests("the leader of group 0", GroupId.METADATA));
    }

    private static DynamicTest crashTests(String victim, GroupId led) {
        return DynamicTest.dynamicTest(
                victim + " crashes",
                () -> {
                    for (Step step : Step.values()) {
                        long steps = play(led, step, Long.MAX_VALUE);
                        assertThat(steps).as("%s of %s", step, victim).isGreaterThan(3);
                        for (long at = 1; at <= steps; at += STRIDE) {
                            try {
                                play(led, step, at);
                            } catch (Violation violation) {
                                throw new AssertionError(
                                        "%s crashed at %s %d".formatted(victim, step, at),
                                        violation);
                            }
                        }
                    }
                });
    }

    /// Moves the vShard while a leader crashes at one of its steps.
    ///
    /// @return number of its steps until the vShard arrived
    private static long play(GroupId led, Step step, long at) {
        Simulation simulation =
                new Simulation("every-step-of-a-move", 78, SimConfig.ordinary(3, 2)).startAll();
        Scenario.upgraded(simulation, 3);
        simulation.runUntil(
                "leaders",
                () ->
                        simulation.founded()
                                && Stream.of(GroupId.METADATA, SOURCE, TARGET)
                                        .allMatch(simulation::isLed),
                LIMIT);
        simulation.startClients().run(Duration.ofMillis(300));
        assertThat(simulation.newestView().routing().groupOf(MOVING)).isEqualTo(SOURCE);
        simulation.shards.move(MOVING, TARGET);
        simulation.runUntil(
                "the begin of the move",
                () -> simulation.newestView().vshardMoves().row(MOVING) != null,
                LIMIT);

        NodeId victim = simulation.leader(led).orElseThrow();
        CrashPoint crashPoint = simulation.crashPoint(victim, step, at);
        simulation.runUntil(
                "the vShard to arrive",
                () -> TARGET.equals(simulation.newestView().routing().groupOf(MOVING)),
                LIMIT);
        long steps = crashPoint.stepCount();
        simulation.settle();
        return steps;
    }
}

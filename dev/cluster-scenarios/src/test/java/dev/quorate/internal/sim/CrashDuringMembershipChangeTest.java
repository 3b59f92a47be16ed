package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.cluster.CrashPoint;
import dev.quorate.internal.sim.cluster.CrashPoint.Step;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Crashes a process at every effect and in every force of the journal, one after the other, while
/// a cluster is founded and while nodes join, leave and are removed. The cluster must always reach
/// the requested state.
@Tag("full")
@Tag("always")
class CrashDuringMembershipChangeTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);
    private static final Duration SECOND = Duration.ofSeconds(1);

    /// Tests every nth step; 1 tests all.
    private static final long STRIDE = Long.getLong("sim.stride", 1);

    /// A simulation at the moment from which steps are counted, and the node that crashes.
    private record Setup(Simulation simulation, NodeId victim) {}

    @TestFactory
    Stream<DynamicTest> crashesDuringFoundingJoinsAndRemovals() {
        return Stream.of(
                crashTests("a founder", seed -> founder(seed, N1)),
                crashTests("another founder", seed -> founder(seed, N3)),
                crashTests(
                        "the leader while a node is removed",
                        CrashDuringMembershipChangeTest::remover),
                crashTests("the joiner", CrashDuringMembershipChangeTest::joiner),
                crashTests(
                        "the leader while a node joins",
                        CrashDuringMembershipChangeTest::leaderOfAJoin),
                crashTests("the leaver", CrashDuringMembershipChangeTest::leaver),
                crashTests(
                        "the leader while a node leaves",
                        CrashDuringMembershipChangeTest::leaderOfALeave));
    }

    private static DynamicTest crashTests(String victim, Function<Integer, Setup> begin) {
        return DynamicTest.dynamicTest(
                victim + " crashes",
                () -> {
                    for (Step step : Step.values()) {
                        long steps = count(begin, step);
                        assertThat(steps).as("%s of %s", step, victim).isGreaterThan(3);
                        for (long at = 1; at <= steps; at += STRIDE) {
                            crashAt(victim, begin, step, at);
                        }
                    }
                });
    }

    private static long count(Function<Integer, Setup> begin, Step step) {
        Setup setup = begin.apply(0);
        CrashPoint crashPoint = setup.simulation.crashPoint(setup.victim, step, Long.MAX_VALUE);
        setup.simulation.awaitPlacement();
        return crashPoint.stepCount();
    }

    private static void crashAt(String victim, Function<Integer, Setup> begin, Step step, long at) {
        Setup setup = begin.apply(0);
        setup.simulation.crashPoint(setup.victim, step, at);
        try {
            setup.simulation.awaitPlacement();
        } catch (Violation violation) {
            throw new AssertionError("%s crashed at %s %d".formatted(victim, step, at), violation);
        }
    }

    /// A cluster whose nodes have just started for the first time.
    private static Setup founder(int seed, NodeId victim) {
        SimConfig config = SimConfig.ordinary(3, 1).withReplicas(3);
        Simulation simulation = new Simulation("every-step", 77 + seed, config);
        for (long id = 1; id <= 3; id++) {
            simulation.restart(new NodeId(id));
        }
        return new Setup(simulation, victim);
    }

    private static Setup remover(int seed) {
        Simulation simulation = cluster(4, seed);
        NodeId leader = simulation.leader(GroupId.METADATA).orElseThrow();
        NodeId gone = leader.equals(N4) ? N3 : N4;
        simulation.crash(gone).retire(gone);
        return new Setup(simulation.remove(gone), leader);
    }

    private static Setup joiner(int seed) {
        Simulation simulation = cluster(3, seed);
        return new Setup(simulation, simulation.join());
    }

    private static Setup leaderOfAJoin(int seed) {
        Simulation simulation = cluster(3, seed);
        NodeId leader = simulation.leader(GroupId.METADATA).orElseThrow();
        simulation.join();
        return new Setup(simulation, leader);
    }

    private static Setup leaver(int seed) {
        Simulation simulation = cluster(4, seed);
        return new Setup(simulation.leave(N1), N1);
    }

    private static Setup leaderOfALeave(int seed) {
        Simulation simulation = cluster(4, seed);
        NodeId leader = simulation.leader(GroupId.METADATA).orElseThrow();
        List<NodeId> others = new ArrayList<>(List.of(N1, new NodeId(2), new NodeId(3)));
        others.remove(leader);
        return new Setup(simulation.leave(others.getFirst()), leader);
    }

    private static Simulation cluster(int nodes, int seed) {
        SimConfig config = SimConfig.ordinary(nodes, 1).withReplicas(3);
        return new Simulation("every-step", 77 + seed, config).startAll().run(SECOND);
    }
}

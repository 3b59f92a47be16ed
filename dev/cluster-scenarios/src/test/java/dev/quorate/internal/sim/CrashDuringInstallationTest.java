package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.internal.sim.cluster.CrashPoint;
import dev.quorate.internal.sim.cluster.CrashPoint.Step;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Crashes a process at every effect and in every force of the journal, one after the other, while
/// a lagging replica fetches and installs a snapshot (rule R4). Afterwards the states must be equal
/// and contain every acknowledged write.
class CrashDuringInstallationTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    /// Tests every nth step; 1 tests all.
    private static final long STRIDE = Long.getLong("sim.stride", 1);

    /// A cluster at the moment from which steps are counted.
    private record Setup(Simulation simulation, NodeId leader, NodeId behind) {
        /// Reconnects the lagging node and waits until it has installed a snapshot.
        void install() {
            long before = simulation.snapshotsInstalled();
            simulation
                    .heal()
                    .runUntil(
                            "a snapshot to be installed",
                            () -> simulation.snapshotsInstalled() > before,
                            SECOND.multipliedBy(30));
        }
    }

    @TestFactory
    Stream<DynamicTest> crashesWhileASnapshotIsFetchedAndInstalled() {
        return Stream.of(
                crashTests("the receiver", Setup::behind), crashTests("the sender", Setup::leader));
    }

    private static DynamicTest crashTests(String name, Function<Setup, NodeId> victim) {
        return DynamicTest.dynamicTest(
                name + " crashes",
                () -> {
                    for (Step step : Step.values()) {
                        long steps = stepsUntilInstalled(victim, step);
                        // a node that only sends may force nothing meanwhile
                        assertThat(steps)
                                .as("%s of %s", step, name)
                                .isGreaterThanOrEqualTo(step == Step.EFFECT ? 1 : 0);
                        for (long at = 1; at <= steps; at += STRIDE) {
                            crashAt(name, victim, step, at);
                        }
                    }
                });
    }

    private static long stepsUntilInstalled(Function<Setup, NodeId> victim, Step step) {
        Setup setup = setup();
        CrashPoint crashPoint =
                setup.simulation.crashPoint(victim.apply(setup), step, Long.MAX_VALUE);
        setup.install();
        return crashPoint.stepCount();
    }

    private static void crashAt(String name, Function<Setup, NodeId> victim, Step step, long at) {
        Setup setup = setup();
        setup.simulation.crashPoint(victim.apply(setup), step, at);
        try {
            setup.simulation.heal().run(SECOND).settle();
        } catch (Violation violation) {
            throw new AssertionError("%s crashed at %s %d".formatted(name, step, at), violation);
        }
    }

    private static Setup setup() {
        Simulation simulation =
                new Simulation("every-install", 91, config())
                        .useProfile(ClientProfile.ORDINARY.withListsOnly(0))
                        .startAll()
                        .startClients()
                        .run(SECOND);
        NodeId leader = simulation.leader(G1).orElseThrow();
        NodeId behind =
                List.of(new NodeId(1), new NodeId(2), new NodeId(3)).stream()
                        .filter(node -> !node.equals(leader))
                        .findFirst()
                        .orElseThrow();
        simulation.partition(behind);
        long goal = simulation.committed(G1) + 60;
        simulation.runUntil(
                "progress", () -> simulation.committed(G1) >= goal, SECOND.multipliedBy(20));
        return new Setup(simulation.stopClients().run(SECOND), leader, behind);
    }

    /// Very short logs, so that a lagging replica needs a snapshot.
    private static SimConfig config() {
        return SimConfig.ordinary(3, 1)
                .withClients(6, Duration.ofMillis(5))
                .withRaftLimits(Limits.DEFAULT.withLog(10, 10));
    }
}

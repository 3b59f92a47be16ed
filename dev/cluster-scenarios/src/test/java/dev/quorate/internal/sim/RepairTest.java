package dev.quorate.internal.sim;

import static dev.quorate.internal.sim.RepairOperator.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Repair;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Repairs from a replica that is the minority, while clients write and nodes fail.
class RepairTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final List<NodeId> ALL = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    private static final long CHANGED = 42;

    private final Simulation sim =
            Scenario.upgraded(
                            new Simulation("repair-test", 1, SimConfig.ordinary(3, 1)).startAll(),
                            3)
                    .settle();
    private final NodeId leader = sim.leader(GROUP).orElseThrow();
    private final NodeId source = new NodeId(leader.value() % 3 + 1);

    @BeforeEach
    void findTheChange() {
        sim.invariants.divergence.change(source, GROUP, CHANGED);
        sim.repairs.check();
        sim.runUntil("the mismatch", () -> verdict() == CheckRecord.Verdict.DIFFERENT, LIMIT)
                .startClients();
    }

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "REPLACING", "VERIFYING"})
    void aRepairSurvivesAPowerCutInEachPhase(Repair.Phase phase) {
        sim.repairs.repair(source);
        awaitPhase(phase);
        ALL.forEach(sim::crash);
        ALL.forEach(sim::restart);
        awaitPhase(Repair.Phase.DONE);
        assertThatAllHave(CHANGED);
    }

    @Test
    void anotherReplicaTakesOverIfTheSourceIsLostBeforeItWasCopied() {
        sim.repairs.repair(source);
        sim.runUntil(
                "the others to stop",
                () -> ALL.stream().filter(this::isStopped).count() == 2,
                LIMIT);
        sim.crash(source).run(Duration.ofSeconds(8));
        assertThat(isStopped(leader)).isTrue();

        sim.invariants.divergence.abandonSources();
        sim.repairs.repair(leader);
        long answered = sim.answered();
        sim.runUntil(
                "the group to serve",
                () -> ALL.stream().noneMatch(this::isStopped) && sim.answered() > answered + 20,
                LIMIT);
        sim.stopClients();
        awaitPhase(Repair.Phase.FAILED);

        sim.settle().repairs.repair(leader);
        awaitPhase(Repair.Phase.DONE);
        assertThatAllHave(0);
    }

    @Test
    void theSourceCanBeMovedAwayDuringItsRepair() {
        sim.repairs.repair(source);
        awaitPhase(Repair.Phase.REPLACING);
        sim.place(GROUP, ALL.stream().filter(node -> !node.equals(source)).toArray(NodeId[]::new))
                .settle();
        assertThat(sim.invariants.divergence.valueOn(leader, GROUP)).isEqualTo(CHANGED);
    }

    @Test
    void aReplicaThatDiffersIsCopiedBeforeItIsRemoved() {
        sim.place(GROUP, leader)
                .runUntil("the removal", sim.node(source).machines()::isEmpty, LIMIT);
        assertThat(sim.node(source).storage.replaced.count()).isOne();
    }

    private boolean isStopped(NodeId node) {
        return sim.node(node).status(GROUP).filter(status -> status.trouble() != null).isPresent();
    }

    private CheckRecord.Verdict verdict() {
        return sim.repairs.table().record(GROUP).verdict();
    }

    private void awaitPhase(Repair.Phase phase) {
        sim.runUntil(
                phase.name(),
                () ->
                        sim.repairs.table().repair(GROUP) != null
                                && sim.repairs.table().repair(GROUP).phase() == phase,
                LIMIT);
    }

    private void assertThatAllHave(long value) {
        sim.settle();
        assertThat(verdict()).isEqualTo(CheckRecord.Verdict.EQUAL);
        assertThat(ALL).allMatch(node -> sim.invariants.divergence.valueOn(node, GROUP) == value);
    }
}

package dev.quorate.internal.sim;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.sim.cluster.DivergenceCheck;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.operator.Operator;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Simulated operator who checks and repairs a group whose replicas a fault has changed.
final class RepairOperator {
    /// The group that is changed.
    static final GroupId GROUP = new GroupId(1);

    private static final Duration STEP = Duration.ofMillis(500);
    private static final int STEPS_MAX = 400;

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private final DivergenceCheck divergence;
    private final Prng random;

    RepairOperator(
            World world, List<SimNode> nodes, Operator operator, DivergenceCheck divergence) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
        this.divergence = divergence;
        random = new Prng(world.seed ^ 0xC4EC4L);
    }

    /// Changes replicas until a background check has found that, then repairs them from any of
    /// them. Faults occur during the first half of `storm` of both steps.
    Simulation play(Simulation simulation, Faults faults, Duration storm) {
        long stormSteps = storm.dividedBy(STEP) / 2;
        repeat(simulation, faults, stormSteps, "the mismatch to be found", this::changeUntilFound);
        if (random.chance(0.3)) {
            simulation.moveReplicas(Duration.ofSeconds(3));
        }
        repeat(simulation, faults, stormSteps, "the repair", this::repairUntilEqual);
        simulation.settle();
        // a late request may just have assigned a member that has no state yet
        GroupInfo group = Objects.requireNonNull(table().view().routing().group(GROUP));
        if (differ(group.members().stream().filter(group.voters()::contains).toList())) {
            throw world.unsafe(
                    "the replicas of " + GROUP + " differ after a repair and a clean check");
        }
        return simulation;
    }

    private void repeat(
            Simulation simulation,
            Faults faults,
            long stormSteps,
            String what,
            Predicate<CheckTable> step) {
        simulation.startClients().storm(faults, Duration.ZERO);
        for (int steps = 0; steps < STEPS_MAX; steps++) {
            if (steps == stormSteps) {
                simulation.heal().stopClients();
                operator.stop();
            }
            CheckTable table = table();
            if (table.view().version() >= CheckEntry.VERSION && step.test(table)) {
                simulation.heal().stopClients();
                return;
            }
            simulation.run(STEP);
        }
        throw world.stuck(
                "waiting for %s: %s, %s"
                        .formatted(what, table().record(GROUP), table().repair(GROUP)));
    }

    private boolean changeUntilFound(CheckTable table) {
        // a snapshot may have undone the last change
        if (!differ(table)) {
            divergence.change(random.pick(voters(table)), GROUP, random.nextLong());
        }
        return table.record(GROUP).verdict() == CheckRecord.Verdict.DIFFERENT
                || voters(table).size() == 1;
    }

    private boolean repairUntilEqual(CheckTable table) {
        Repair last = table.repair(GROUP);
        if (last == null || last.phase() == Repair.Phase.FAILED) {
            repair(random.pick(voters(table)));
            return false;
        }
        return !last.isRunning() && table.record(GROUP).mismatches().isEmpty();
    }

    /// Requests a repair once; the request may be lost.
    void repair(NodeId source) {
        propose(table().storing(GROUP, table().newRepair(GROUP, source)));
    }

    /// Requests a check once.
    void check() {
        propose(CheckTable.requesting(GROUP));
    }

    private void propose(MetadataEntry entry) {
        operator.propose(random.pick(nodes.stream().filter(SimNode::isUp).toList()), entry);
    }

    CheckTable table() {
        return new CheckTable(
                Objects.requireNonNullElse(operator.newestView(), MetadataView.EMPTY));
    }

    private boolean differ(CheckTable table) {
        // the reported voters may lag behind the placement
        return differ(Objects.requireNonNull(table.view().routing().group(GROUP)).members());
    }

    private boolean differ(List<Member> members) {
        return members.stream().map(one -> divergence.valueOn(one.node(), GROUP)).distinct().count()
                > 1;
    }

    private static List<NodeId> voters(CheckTable table) {
        return Objects.requireNonNull(table.view().routing().group(GROUP)).voters().stream()
                .map(Member::node)
                .toList();
    }
}

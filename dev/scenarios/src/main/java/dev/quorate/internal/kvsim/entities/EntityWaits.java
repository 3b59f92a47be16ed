package dev.quorate.internal.kvsim.entities;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Waits for conditions of all replicas of entities.
public final class EntityWaits {
    public static void awaitMachines(
            SimEntities program, String what, Predicate<StoredMachine> isDone) {
        ClusterRest rest = new ClusterRest(program);
        program.cluster.await(
                what,
                ClusterRest.LIMIT,
                () ->
                        rest.view().routing().groups().stream()
                                .map(GroupInfo::id)
                                .filter(group ->
                                        !group.equals(GroupId.METADATA)
                                                && rest.machines(group).stream().noneMatch(isDone))
                                .map(group -> group + " is not done")
                                .findFirst()
                                .orElseGet(rest::unfinished));
    }

    private EntityWaits() {}

    /// Ends faults and load, and waits until all timers have fired.
    public static void awaitTimers(SimEntities program) {
        program.settle();
        // only the results of idempotency keys remain; some replicas may have an earlier lower
        // bound
        long laterMicros =
                program.cluster.simulation().trueTimeMicros() + TimeUnit.HOURS.toMicros(1);
        awaitMachines(
                program, "all timers and sweeps", machine -> machine.tickAtMicros() > laterMicros);
        program.settle();
    }
}

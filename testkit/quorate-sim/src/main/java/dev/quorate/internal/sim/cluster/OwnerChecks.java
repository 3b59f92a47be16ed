package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.lane.StateGuard;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks rule H2 at a node's start: it accepts its own states, whatever faults have happened, and
/// other directories refuse them.
///
/// @param states the durable states that the node has
record OwnerChecks(World world, Map<GroupId, StoredMachine> states) implements StateMachineFactory {
    @Override
    public StateMachine open(GroupId group) {
        return Optional.ofNullable(states.get(group)).orElseThrow().copy();
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(List.copyOf(states.keySet()));
    }

    void requireAccepted(StateGuard own) {
        try {
            own.checkAll(this, UserCode.UNREPORTED);
        } catch (StateGuard.ForeignState refused) {
            throw world.unsafe("a node refuses its own state", refused);
        }
    }

    void requireRefusedByOthers(ClusterId cluster, StoredReplica own) {
        ReplicaRecord replica = own.replica();
        StoredMachine state = states.get(replica.group());
        if (state == null || state.durableApplied() == 0) {
            return;
        }
        OwnerChecks one = new OwnerChecks(world, Map.of(replica.group(), state));
        one.requireRefused("an empty directory", cluster, List.of());
        if (StateOwner.marksIn(state.remembered()).isEmpty()) {
            return;
        }
        world.reach("starts beside a state with an identity");
        ClusterId other = new ClusterId(~cluster.high(), cluster.low());
        one.requireRefused("another cluster", other, List.of(own));
        ReplicaRecord next =
                new ReplicaRecord(
                        replica.group(), new ReplicaId(Integer.MAX_VALUE), replica.founders());
        one.requireRefused(
                "another replica", cluster, List.of(new StoredReplica(next, Restored.NOTHING)));
    }

    private void requireRefused(String who, ClusterId cluster, List<StoredReplica> journal) {
        try {
            new StateGuard(cluster, journal, List.of()).checkAll(this, UserCode.UNREPORTED);
        } catch (StateGuard.ForeignState _) {
            return;
        }
        throw world.unsafe("the node of " + who + " accepts the state of " + states.keySet());
    }
}

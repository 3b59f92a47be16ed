package dev.quorate.internal.sim;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.sim.world.ApplicationMachine;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// A state machine together with its storage, which outlives crashes of the node.
public interface StoredMachine extends StateMachine {
    /// The machine of a group of services; a flush stores a snapshot.
    static StoredMachine of(Services services, GroupId group) {
        return new ApplicationMachine(
                new ServiceAudit(services, /* comparesEveryEntry= */ false), group);
    }

    /// The machine as found after a crash at this moment: what was not flushed may be lost.
    StoredMachine crashed(Prng random);

    /// A copy of the durable state.
    StoredMachine copy();

    /// Whether a crash can lose commands.
    boolean hasToLose();

    /// Hash of the whole state; equal logs give equal hashes.
    long stateHash();

    /// Sets the build that runs the machine.
    default StoredMachine runBy(int build) {
        return this;
    }

    /// A node opens the machine, perhaps with another version of its program than before.
    default void openedOn(NodeId node) {}

    /// A copy as a restart would open it if nothing were lost; null if there is none.
    default @Nullable StoredMachine restarted() {
        return null;
    }
}

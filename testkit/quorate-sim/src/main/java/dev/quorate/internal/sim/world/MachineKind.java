package dev.quorate.internal.sim.world;

import dev.quorate.internal.sim.RegisterMachine;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;

/// The state machines of a simulated cluster.
public interface MachineKind {
    /// Registers and lists, for the simulator's own clients.
    MachineKind REGISTERS =
            new MachineKind() {
                @Override
                public StoredMachine create(GroupId group) {
                    return new RegisterMachine();
                }

                @Override
                public long snapshotHash(Bytes snapshot) {
                    return RegisterState.decode(snapshot.toByteArray()).hash();
                }

                @Override
                public int versionOf(Bytes command, int build) {
                    return RegisterState.versionOf(command, build);
                }

                @Override
                public Bytes inNewerForm(Bytes command) {
                    return RegisterState.inNewerForm(command);
                }

                @Override
                public boolean hasOwnRouting() {
                    return false;
                }

                @Override
                public boolean keepsOwners() {
                    return true;
                }
            };

    /// A new, empty machine.
    StoredMachine create(GroupId group);

    /// Hash of the state in a snapshot; equal to [StoredMachine#stateHash()] of that state.
    long snapshotHash(Bytes snapshot);

    /// See [dev.quorate.api.StateMachineFactory#versionOf].
    int versionOf(Bytes command, int build);

    /// How to repeat a run with these machines.
    default String replay(Variant variant, String scenario, long seed) {
        return variant.replay(scenario, seed);
    }

    /// The command as a newer build writes it.
    default Bytes inNewerForm(Bytes command) {
        return command;
    }

    /// See [dev.quorate.api.StateMachineFactory#hasOwnRouting].
    default boolean hasOwnRouting() {
        return true;
    }

    /// Whether the states get identities (rule H2). Their hashes must then leave those out.
    default boolean keepsOwners() {
        return false;
    }
}

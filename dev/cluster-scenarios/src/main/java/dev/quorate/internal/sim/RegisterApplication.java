package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;

/// An application that works on group 0, and whose data groups are plain registers.
interface RegisterApplication extends SimApplication {
    @Override
    default StoredMachine create(GroupId group) {
        return MachineKind.REGISTERS.create(group);
    }

    @Override
    default long snapshotHash(Bytes snapshot) {
        return MachineKind.REGISTERS.snapshotHash(snapshot);
    }

    @Override
    default int versionOf(Bytes command) {
        return ClusterVersion.V1;
    }
}

package dev.quorate.internal.sim;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.sim.world.ApplicationMachine;
import dev.quorate.internal.sim.world.MachineKind;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;

/// The state machines of an application.
record ApplicationKind(StateMachineFactory factory, ServiceAudit audit) implements MachineKind {
    @Override
    public StoredMachine create(GroupId group) {
        return new ApplicationMachine(audit, group);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return audit.hash(snapshot);
    }

    @Override
    public String replay(Variant variant, String scenario, long seed) {
        if (!scenario.equals(ServiceRun.OF_USERS)) {
            return variant.replay(scenario, seed);
        }
        return "this test with -D%s=0x%x".formatted(ServiceRun.SEED, seed);
    }

    @Override
    public int versionOf(Bytes command, int build) {
        return factory.versionOf(command);
    }
}

package dev.quorate.internal.node.runtime;

import dev.quorate.api.ReserveUser;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.placement.DiskSpace;
import java.time.Duration;
import java.util.function.Consumer;

/// Passes measurements of the disk to the core, and lets the state machines free space while it is
/// full (ADR 77). Used by one thread.
public final class DiskMeter {
    /// Time between measurements. What is written meanwhile comes out of the reserve.
    public static final Duration INTERVAL = Duration.ofMillis(100);

    /// A disk with room is reported once in this many measurements, so that an idle node sleeps.
    private static final int QUIET_MEASUREMENTS = 10;

    private final ReserveUser machines;
    private final Consumer<NodeInput> core;
    private long count;

    public DiskMeter(ReserveUser machines, Consumer<NodeInput> core) {
        this.machines = machines;
        this.core = core;
    }

    /// Takes a measurement.
    public void measured(DiskSpace space) {
        if (count++ % QUIET_MEASUREMENTS == 0 || space.isLow()) {
            core.accept(new NodeInput.DiskMeasured(space));
        }
        if (!space.isRelieved()) {
            machines.reclaimSpace(space.freeBytes());
        }
    }
}

package dev.quorate.internal.sim.cluster;

/// A simulated power failure during a disk operation. An [Error], so that the code under test does
/// not handle it as a disk failure.
public final class PowerCut extends Error {
    private static final long serialVersionUID = 1L;

    public PowerCut() {
        super("power cut", null, false, false);
    }
}

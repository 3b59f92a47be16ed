package dev.quorate.internal.sim.world;

/// The exception of a service that fails on purpose. It is an [Error], like a failed assertion.
public final class PlantedBug extends Error {
    /// The names of such services begin with this.
    public static final String SERVICE_PREFIX = "planted-bug-";

    private static final long serialVersionUID = 1L;

    public PlantedBug() {
        super("planted");
    }
}

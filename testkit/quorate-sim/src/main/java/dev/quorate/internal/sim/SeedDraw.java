package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.FaultEvent;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.Variant.Shape;
import dev.quorate.internal.sim.world.World;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Source of a run's random choices, and its trace.
public final class SeedDraw {
    final long seed;
    final Prng random;
    final SimTrace trace;
    final Variant variant;
    private @Nullable Shape drawn;
    @Nullable Simulation played;

    /// Distinguishes the clusters of one run; 0 for the first.
    final long salt;

    public SeedDraw(long seed, Variant variant, SimTrace trace) {
        this(seed, variant, trace, 0);
    }

    SeedDraw(long seed, Variant variant, SimTrace trace, long salt) {
        this.salt = salt;
        this.seed = seed;
        this.variant = variant;
        this.trace = trace;
        // not the simulation's own sequence, so that the choices inside it are independent
        random = new Prng(seed ^ salt ^ 0x5CE7A210L);
    }

    /// The size of the run: as drawn from the seed, reduced by the variant.
    Shape shape(SimConfig config, Faults faults, int seconds) {
        Faults all = variant.isHarsh() ? faults.harsher(random.separate()) : faults;
        Shape shape = variant.reduce(new Shape(config, all, Duration.ofSeconds(seconds)));
        drawn = shape;
        return shape;
    }

    /// The build of a run without an upgrade: the latest, and for every fifth seed the one before.
    int build() {
        return variant.isHarsh() && seed % 5 == 0 ? World.PREVIOUS_BUILD : World.NEW_BUILD;
    }

    /// The faults that have occurred so far.
    List<FaultEvent> occurred() {
        return played == null ? List.of() : played.occurred();
    }

    /// The result of [#shape]; null if it has not been called yet.
    @Nullable Shape drawn() {
        return drawn;
    }
}

package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.FaultEvent;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.sim.world.Variant.Shape;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the smallest variant of a run that still fails: removes a part of it, runs the seed and a
/// few others, and continues with a variant that fails in the same way. Deterministic.
final class Shrinker {
    private static final int SEEDS = 8;

    /// A failed run.
    ///
    /// @param shape size of the run
    /// @param occurred the faults that occurred before the failure
    record Failure(
            long seed,
            Variant variant,
            Shape shape,
            List<FaultEvent> occurred,
            Violation violation) {}

    /// Runs a variant.
    interface Player {
        /// Runs a seed.
        ///
        /// @return the failure; null if there was none
        @Nullable Failure play(long seed, Variant variant);
    }

    private final Player player;
    private final Consumer<String> progress;
    private int tries;

    /// @param progress receives a line for every smaller failure
    Shrinker(Player player, Consumer<String> progress) {
        this.player = player;
        this.progress = progress;
    }

    /// Runs a scenario.
    static @Nullable Failure play(NamedRun scenario, long seed, Variant variant) {
        SeedDraw draw = new SeedDraw(seed, variant, new SimTrace());
        try {
            scenario.run(draw);
            return null;
        } catch (Violation violation) {
            Shape shape = draw.drawn();
            if (shape == null) {
                throw violation; // before the size was drawn, so there is nothing to reduce
            }
            return new Failure(seed, variant, shape, draw.occurred(), violation);
        }
    }

    /// Number of runs so far.
    int tries() {
        return tries;
    }

    /// Minimizes a failure: first the size of the run, also with other seeds; then the faults of
    /// that run, one by one.
    ///
    /// @param triesMax maximum number of runs
    Failure shrink(Failure found, int triesMax) {
        Failure small =
                descend(
                        found,
                        than -> first(than, than.shape().variant().smaller(), SEEDS, triesMax));
        return descend(
                small,
                than ->
                        first(
                                than,
                                than.shape().variant().withFewerFaults(than.occurred()),
                                /* seeds= */ 1,
                                triesMax));
    }

    private Failure descend(Failure from, Function<Failure, @Nullable Failure> smaller) {
        Failure smallest = from;
        for (Failure next = from; next != null; next = smaller.apply(smallest)) {
            smallest = next;
            progress.accept(
                    smallest.variant() + " fails with seed 0x" + Long.toHexString(smallest.seed()));
        }
        return smallest;
    }

    /// The first variant that fails in the same way; null if there is none.
    private @Nullable Failure first(Failure than, List<Variant> forms, int seeds, int triesMax) {
        for (Variant variant : forms) {
            for (int i = 0; i < seeds && tries < triesMax; i++) {
                tries++;
                Failure failure =
                        player.play(than.seed() + i, variant.inEdition(than.variant().edition()));
                if (failure != null
                        && failure.violation().getClass() == than.violation().getClass()) {
                    return failure;
                }
            }
        }
        return null;
    }
}

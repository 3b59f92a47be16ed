package dev.quorate.internal.sim;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;

/// A scenario for a [SimApplication], which [SimMain] runs, replays and shrinks like a [Scenario].
public interface ApplicationScenario {
    /// The name on command lines.
    String label();

    /// Runs the scenario; begins with [SimCluster#create].
    ///
    /// @throws Violation if a check fails
    void play(SimCluster cluster);

    /// Runs the scenario with a seed.
    ///
    /// @throws Violation if a check fails
    default Report run(long seed) {
        return decided(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));
    }

    /// Runs a seed as `--seed` takes it, such as `0x2a@1`.
    ///
    /// @throws Violation if a check fails
    default Report replay(String seed) {
        return decided(RecordedSeed.parse(seed).draw());
    }

    private Report decided(SeedDraw draw) {
        Report report = NamedRun.of(this).run(draw);
        if (report.undecided() > 0) {
            throw new Violation(
                    "a history was too complex to check, so this seed shows nothing: "
                            + draw.variant.replay(label(), draw.seed));
        }
        return report;
    }
}

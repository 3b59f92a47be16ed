package dev.quorate.sim;

import dev.quorate.sim.world.SimTrace;
import dev.quorate.sim.world.Variant;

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
        return NamedRun.of(this).run(new Scenario.Draw(seed, Variant.AS_DRAWN, new SimTrace()));
    }

    /// Runs a seed as `--seed` takes it, such as `0x2a@1`.
    ///
    /// @throws Violation if a check fails
    default Report replay(String seed) {
        return NamedRun.of(this).run(RecordedSeed.parse(seed).draw());
    }
}

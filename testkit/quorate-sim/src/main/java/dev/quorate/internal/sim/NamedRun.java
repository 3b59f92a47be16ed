package dev.quorate.internal.sim;

import java.util.function.Function;

/// A scenario of any kind, as the command line names it.
record NamedRun(String label, Function<SeedDraw, Report> player) {

    static NamedRun of(ApplicationScenario scenario) {
        return new NamedRun(
                scenario.label(),
                draw -> {
                    SimCluster cluster = new SimCluster(scenario.label(), draw);
                    scenario.play(cluster);
                    return cluster.simulation().report();
                });
    }

    Report run(SeedDraw draw) {
        return player.apply(draw);
    }
}

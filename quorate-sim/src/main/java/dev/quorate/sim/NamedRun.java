package dev.quorate.sim;

import java.util.function.Function;

/// A scenario of any kind, as the command line names it.
record NamedRun(String label, Function<Scenario.Draw, Report> player) {
    static NamedRun of(Scenario scenario) {
        return new NamedRun(scenario.label(), scenario::run);
    }

    static NamedRun of(ApplicationScenario scenario) {
        return new NamedRun(
                scenario.label(),
                draw -> {
                    SimCluster cluster = new SimCluster(scenario.label(), draw);
                    scenario.play(cluster);
                    return cluster.simulation().report();
                });
    }

    Report run(Scenario.Draw draw) {
        return player.apply(draw);
    }
}

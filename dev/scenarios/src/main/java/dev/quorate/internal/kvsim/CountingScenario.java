package dev.quorate.internal.kvsim;

import dev.quorate.internal.sim.ApplicationScenario;
import dev.quorate.internal.sim.SimCluster;
import java.util.Map;
import java.util.TreeMap;

/// A scenario that counts its operations, so that tests can check what seeds cover.
public interface CountingScenario extends ApplicationScenario {
    /// Runs the scenario, and returns how often each kind of operation has succeeded.
    Map<String, Integer> playCounting(SimCluster cluster);

    @Override
    default void play(SimCluster cluster) {
        playCounting(cluster).forEach(cluster::reach);
    }

    /// Runs consecutive seeds of edition 1, and returns the sums of their counts, without zeros.
    default Map<String, Integer> count(long firstSeed, int seeds) {
        Map<String, Integer> sums = new TreeMap<>();
        for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
            replay(seed + "@1")
                    .reached()
                    .forEach((what, count) -> sums.merge(what, count, Integer::sum));
        }
        return sums;
    }
}

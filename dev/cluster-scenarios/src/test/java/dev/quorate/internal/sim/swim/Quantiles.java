package dev.quorate.internal.sim.swim;

import java.util.List;

/// Statistics of many runs.
final class Quantiles {
    private static final System.Logger LOG = System.getLogger(Quantiles.class.getName());

    private Quantiles() {}

    /// Logs the results.
    static void show(String figures) {
        LOG.log(System.Logger.Level.INFO, figures);
    }

    /// The smallest value that at least the given share of all values does not exceed.
    static long of(List<Long> values, double share) {
        List<Long> sorted = values.stream().sorted().toList();
        int rank = (int) Math.ceil(share * sorted.size());
        return sorted.get(Math.max(0, rank - 1));
    }
}

package dev.quorate.bench;

import java.util.random.RandomGenerator;

/// Draws ranks from 0 on, rank `r` with a probability proportional to `1 / (r + 1)^0.99`, the skew
/// of YCSB. The first two ranks are exact; the others invert the integral that approximates the sum
/// of their weights, so that no table is needed.
final class Zipfian {
    private static final double SKEW = 0.99;
    private static final double RISE = 1 - SKEW;
    private static final double FIRST_TWO = 1 + Math.pow(2, -SKEW);

    /// Rank `r` has the area under `x^-SKEW` from `r + 0.5` to `r + 1.5`.
    private static final double TAIL_START = Math.pow(2.5, RISE);

    private final int count;
    private final double total;

    /// @param count number of ranks
    Zipfian(int count) {
        this.count = count;
        total = FIRST_TWO + Math.max(0, (Math.pow(count + 0.5, RISE) - TAIL_START) / RISE);
    }

    int next(RandomGenerator random) {
        double weight = random.nextDouble(total);
        if (weight < FIRST_TWO) {
            return weight < 1 || count == 1 ? 0 : 1;
        }
        double x = Math.pow(TAIL_START + (weight - FIRST_TWO) * RISE, 1 / RISE);
        return Math.clamp((long) (x - 0.5), 2, count - 1);
    }
}

package dev.quorate.internal.sim;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// SplitMix64. Implemented here so that a seed gives the same run on every JDK.
///
/// @see <a href="https://doi.org/10.1145/2660193.2660195">Steele, Lea and Flood, "Fast splittable
///   pseudorandom number generators", OOPSLA 2014</a>
public final class Prng implements RandomGenerator {
    private long state;

    /// Creates a generator with the given seed.
    public Prng(long seed) {
        state = seed;
    }

    @Override
    public long nextLong() {
        state += 0x9E3779B97F4A7C15L;
        long z = state;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /// An independent generator, seeded with the next number of this one.
    public Prng fork() {
        return new Prng(nextLong());
    }

    /// An independent generator that leaves the sequence of this one unchanged. For random choices
    /// that were added later, so that older seeds give the same runs.
    Prng separate() {
        return new Prng(~state).fork();
    }

    /// Returns true with the given probability.
    public boolean chance(double probability) {
        return nextDouble() < probability;
    }

    /// Random nanoseconds, uniformly between two durations.
    public long between(Duration low, Duration high) {
        return low.equals(high) ? low.toNanos() : nextLong(low.toNanos(), high.toNanos());
    }

    /// A random element.
    public <T> T pick(List<T> choices) {
        return choices.get(nextInt(choices.size()));
    }
}

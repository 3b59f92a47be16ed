package dev.quorate.bench.load;

/// The result of one load.
public record LoadResult(double callsPerSecond, double p99Millis, long calls) {
    /// Reads what [#toString] has written, which lacks the number of calls.
    public static LoadResult parse(String text) {
        String[] words = text.split(" ", -1);
        return new LoadResult(
                Double.parseDouble(words[0]), Double.parseDouble(words[1]), /* calls= */ 0);
    }

    /// The result of a load whose calls each stand for several.
    public LoadResult times(int factor) {
        return new LoadResult(callsPerSecond * factor, p99Millis, calls * factor);
    }

    @Override
    public String toString() {
        return callsPerSecond + " " + p99Millis;
    }
}

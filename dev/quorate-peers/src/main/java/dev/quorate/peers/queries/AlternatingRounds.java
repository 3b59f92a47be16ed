package dev.quorate.peers.queries;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;

/// Measures two sides in turn, so that a change in the machine's speed affects both.
///
/// @param length of a round; its last call may end later
/// @param count measured rounds of each side
record AlternatingRounds(Duration length, int count) {
    /// The medians of the rounds of both sides.
    record Medians(double measured, double baseline) {
        double ratio() {
            return measured / baseline;
        }
    }

    /// Runs one round of one side, and returns its figure.
    interface RoundFigure {
        double measure(Duration length);
    }

    /// Rounds of twice the length, since a p99 needs many samples.
    AlternatingRounds doubled() {
        return new AlternatingRounds(length.multipliedBy(2), count);
    }

    /// Warms each side up for two rounds, and then measures.
    Medians compare(RoundFigure measured, RoundFigure baseline) {
        var _ = measured.measure(length.multipliedBy(2));
        var _ = baseline.measure(length.multipliedBy(2));
        double[] first = new double[count];
        double[] second = new double[count];
        for (int round = 0; round < count; round++) {
            first[round] = measured.measure(length);
            second[round] = baseline.measure(length);
        }
        return new Medians(quantile(first, 0.5), quantile(second, 0.5));
    }

    /// A quantile of the latency in milliseconds.
    static <T> RoundFigure latency(double quantile, Supplier<T> call, Consumer<T> check) {
        return length -> quantile(millis(length, call, check), quantile);
    }

    /// Repeats a call, at least once, and returns its latencies. They exclude the check of the
    /// answer.
    private static <T> double[] millis(Duration length, Supplier<T> call, Consumer<T> check) {
        DoubleStream.Builder millis = DoubleStream.builder();
        long end = System.nanoTime() + length.toNanos();
        do {
            long start = System.nanoTime();
            T answer = call.get();
            millis.add((System.nanoTime() - start) / 1e6);
            check.accept(answer);
        } while (System.nanoTime() - end < 0);
        return millis.build().toArray();
    }

    /// The quantile by nearest rank.
    static double quantile(double[] values, double quantile) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[(int) Math.ceil(quantile * sorted.length) - 1];
    }

    /// A check that throws unless the answer equals this one.
    static <T> Consumer<T> expect(T expected) {
        return answer -> {
            if (!expected.equals(answer)) {
                throw new IllegalStateException(
                        "wrong answer: " + answer + " instead of " + expected);
            }
        };
    }
}

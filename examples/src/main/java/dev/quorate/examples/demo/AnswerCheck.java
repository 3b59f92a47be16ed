package dev.quorate.examples.demo;

import dev.quorate.tables.Approximation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Compares an answer of the cluster with the local one, and throws a [Difference].
final class AnswerCheck {
    /// The cluster has given a wrong answer.
    static final class Difference extends RuntimeException {
        private static final long serialVersionUID = 1;

        Difference(String subject, Object actual, Object expected) {
            super("wrong answer: " + subject + " is " + actual + ", expected " + expected);
        }
    }

    private AnswerCheck() {}

    /// Checks the first entries of an order. Entries with equal values may come in any order.
    static void ranking(
            List<Map.Entry<String, Double>> actual,
            Map<String, Double> all,
            Comparator<Double> order,
            int count,
            double tolerance) {
        List<Double> best = all.values().stream().sorted(order).limit(count).toList();
        equal("the number of rows", actual.size(), best.size());
        equal(
                "the number of keys",
                actual.stream().map(Map.Entry::getKey).distinct().count(),
                best.size());
        for (int i = 0; i < best.size(); i++) {
            Map.Entry<String, Double> entry = actual.get(i);
            close(
                    entry.getKey(),
                    entry.getValue(),
                    all.getOrDefault(entry.getKey(), Double.NaN),
                    tolerance);
            close("place " + (i + 1), entry.getValue(), best.get(i), tolerance);
        }
    }

    /// Checks the true rank of an estimate. The sketch's bound holds in only 99 % of the runs, so
    /// three times the bound is allowed.
    static void quantile(Approximation.Quantiles sketch, double rank, List<Double> values) {
        double estimate = sketch.at(rank);
        double least =
                (double) values.stream().filter(value -> value < estimate).count() / values.size();
        double most =
                (double) values.stream().filter(value -> value <= estimate).count() / values.size();
        close(
                "the rank of " + estimate,
                Math.clamp(rank, least, most),
                rank,
                3 * sketch.rankError());
    }

    static void equal(String subject, long actual, long expected) {
        if (actual != expected) {
            throw new Difference(subject, actual, expected);
        }
    }

    static void close(String subject, double actual, double expected, double tolerance) {
        double error = Math.abs(actual - expected);
        if (Double.isNaN(error) || error > tolerance) {
            throw new Difference(subject, actual, expected);
        }
    }
}

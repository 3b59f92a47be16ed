package dev.quorate.admin.metrics;

import dev.quorate.node.NodeDurations;
import dev.quorate.node.NodeDurations.Histogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/// One metric: its name, its meaning, and how its samples are read.
///
/// @param labels names of its labels
/// @param help its meaning, as one sentence or more
/// @param reader returns no samples if the node does not have the figures
public record Metric(
        String name,
        Kind kind,
        List<String> labels,
        String help,
        Function<NodeFigures, List<Sample>> reader) {
    private static final double NANOS_PER_SECOND = 1e9;

    /// Kind of metric in the sense of Prometheus.
    public enum Kind {
        /// A sum since the start.
        COUNTER,
        /// A value that can fall.
        GAUGE,
        /// Counts in cumulative buckets, with the number and the sum of all observations.
        HISTOGRAM,
        /// The number and the sum of all observations.
        SUMMARY;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// One value.
    ///
    /// @param suffix appended to the metric's name; only histograms and summaries have one
    /// @param labels values of the metric's labels; a bucket has its upper bound as one more
    public record Sample(String suffix, List<String> labels, double value) {
        public Sample {
            labels = List.copyOf(labels);
        }

        /// A value with these labels.
        public static Sample of(double value, String... labels) {
            return new Sample("", List.of(labels), value);
        }

        /// A value with these labels.
        public static Sample of(long value, String... labels) {
            return of((double) value, labels);
        }
    }

    public Metric {
        labels = List.copyOf(labels);
    }

    static Metric counter(String name, String help, ToDoubleFunction<NodeFigures> value) {
        return single(name, Kind.COUNTER, help, value);
    }

    static Metric gauge(String name, String help, ToDoubleFunction<NodeFigures> value) {
        return single(name, Kind.GAUGE, help, value);
    }

    private static Metric single(
            String name, Kind kind, String help, ToDoubleFunction<NodeFigures> value) {
        return new Metric(
                name, kind, List.of(), help, from -> List.of(Sample.of(value.applyAsDouble(from))));
    }

    /// The samples of one histogram.
    ///
    /// @param labels values of the metric's labels
    static List<Sample> samples(Histogram histogram, String... labels) {
        List<Sample> samples = new ArrayList<>();
        long total = 0;
        for (int i = 0; i < histogram.counts().size(); i++) {
            total += histogram.counts().get(i);
            String bound =
                    i < NodeDurations.BOUNDS_NANOS.size()
                            ? MetricsText.number(
                                    NodeDurations.BOUNDS_NANOS.get(i) / NANOS_PER_SECOND)
                            : "+Inf";
            List<String> values = new ArrayList<>(List.of(labels));
            values.add(bound);
            samples.add(new Sample("_bucket", values, total));
        }
        double sumSeconds = histogram.sumNanos() / NANOS_PER_SECOND;
        samples.add(new Sample("_sum", List.of(labels), sumSeconds));
        samples.add(new Sample("_count", List.of(labels), total));
        return samples;
    }
}

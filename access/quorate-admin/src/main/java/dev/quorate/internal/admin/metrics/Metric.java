package dev.quorate.internal.admin.metrics;

import dev.quorate.node.NodeDurations;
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

    /// One time series, as it is now.
    public sealed interface Sample {
        /// Values of the metric's labels.
        List<String> labels();

        /// Of a counter or gauge.
        record Value(List<String> labels, double value) implements Sample {}

        /// Of a summary.
        record Total(List<String> labels, long count, double seconds) implements Sample {}

        /// Of a histogram, which receives each duration from the node.
        record Timed(List<String> labels, NodeDurations.Operation operation) implements Sample {}

        /// A value with these labels.
        static Sample of(double value, String... labels) {
            return new Value(List.of(labels), value);
        }

        /// A value with these labels.
        static Sample of(long value, String... labels) {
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

    /// The name in Micrometer, from which its Prometheus registry derives [#name].
    String meterName() {
        String suffix =
                switch (kind) {
                    case COUNTER -> "_total$";
                    case HISTOGRAM, SUMMARY -> "_seconds$";
                    case GAUGE -> "$";
                };
        return name.replaceFirst(suffix, "").replace('_', '.');
    }
}

package dev.quorate.internal.admin.metrics;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// The meters of a node in the text format of Prometheus.
///
/// Micrometer's own Prometheus registry would change released lines: it sorts labels, and writes
/// `le="1.0"`, which is another time series than `le="1"`.
///
/// @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition
///   formats</a>
public final class MetricsText {
    private static final Duration NEVER = Duration.ofDays(100 * 365);

    private MetricsText() {}

    /// A registry whose buckets count from the start, as Prometheus expects.
    public static MeterRegistry newRegistry() {
        MeterRegistry registry = new SimpleMeterRegistry();
        registry.config()
                .meterFilter(
                        new MeterFilter() {
                            @Override
                            public DistributionStatisticConfig configure(
                                    Meter.Id id, DistributionStatisticConfig config) {
                                return DistributionStatisticConfig.builder()
                                        .expiry(NEVER)
                                        .bufferLength(1)
                                        .build()
                                        .merge(config);
                            }
                        });
        return registry;
    }

    /// Formats meters of a [#newRegistry].
    public static String of(BoundMeters bound) {
        StringBuilder text = new StringBuilder();
        bound.meters()
                .forEach((metric, meters) -> {
                    text.append("# HELP ").append(metric.name()).append(' ');
                    text.append(metric.help().replace("\\", "\\\\")).append('\n');
                    text.append("# TYPE ").append(metric.name()).append(' ');
                    text.append(metric.kind()).append('\n');
                    meters.forEach(meter -> text.append(lines(metric, meter)));
                });
        return text.toString();
    }

    private static String lines(Metric metric, Meter meter) {
        String name = metric.name();
        List<String> labels =
                metric.labels().stream()
                        .map(label -> label(label, String.valueOf(meter.getId().getTag(label))))
                        .toList();
        return switch (meter) {
            case Timer timer -> histogram(name, labels, timer.takeSnapshot());
            case FunctionTimer summary ->
                    line(name + "_count", labels, summary.count())
                            + line(name + "_sum", labels, summary.totalTime(TimeUnit.SECONDS));
            default -> line(name, labels, meter.measure().iterator().next().getValue());
        };
    }

    private static String histogram(String name, List<String> labels, HistogramSnapshot snapshot) {
        StringBuilder text = new StringBuilder();
        double count = (double) snapshot.count();
        for (CountAtBucket bucket : snapshot.histogramCounts()) {
            text.append(
                    bucket(name, labels, number(bucket.bucket(TimeUnit.SECONDS)), bucket.count()));
            count = Math.max(count, bucket.count()); // the snapshot is not atomic
        }
        return text
                + bucket(name, labels, "+Inf", count)
                + line(name + "_sum", labels, snapshot.total(TimeUnit.SECONDS))
                + line(name + "_count", labels, count);
    }

    private static String bucket(String name, List<String> labels, String bound, double count) {
        return line(
                name + "_bucket",
                Stream.concat(labels.stream(), Stream.of(label("le", bound))).toList(),
                count);
    }

    private static String line(String name, List<String> labels, double value) {
        return name
                + (labels.isEmpty() ? "" : "{" + String.join(",", labels) + "}")
                + ' '
                + number(value)
                + '\n';
    }

    private static String label(String name, String value) {
        return name
                + "=\""
                + value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")
                + '"';
    }

    /// The number without exponent and needless zeros.
    private static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}

package dev.quorate.admin.metrics;

import dev.quorate.admin.metrics.Metric.Sample;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/// All metrics of a node in the text format of Prometheus.
///
/// @see <a href="https://prometheus.io/docs/instrumenting/exposition_formats/">Exposition
///   formats</a>
public final class MetricsText {
    private MetricsText() {}

    /// Formats the metrics; those without samples are left out.
    public static String of(List<Metric> metrics, NodeFigures figures) {
        StringBuilder text = new StringBuilder();
        for (Metric metric : metrics) {
            List<Sample> samples = metric.reader().apply(figures);
            if (!samples.isEmpty()) {
                text.append("# HELP ").append(metric.name()).append(' ');
                text.append(metric.help().replace("\\", "\\\\")).append('\n');
                text.append("# TYPE ").append(metric.name()).append(' ');
                text.append(metric.kind()).append('\n');
                samples.forEach(sample -> append(metric, sample, text));
            }
        }
        return text.toString();
    }

    private static void append(Metric metric, Sample sample, StringBuilder text) {
        List<String> labels = new ArrayList<>();
        for (int i = 0; i < sample.labels().size(); i++) {
            String name = i < metric.labels().size() ? metric.labels().get(i) : "le";
            labels.add(name + "=\"" + escaped(sample.labels().get(i)) + '"');
        }
        text.append(metric.name()).append(sample.suffix());
        if (!labels.isEmpty()) {
            text.append('{').append(String.join(",", labels)).append('}');
        }
        text.append(' ').append(number(sample.value())).append('\n');
    }

    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /// The number without exponent and needless zeros.
    static String number(double value) {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}

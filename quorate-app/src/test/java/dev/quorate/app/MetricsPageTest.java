package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.MemoryPlan;
import dev.quorate.internal.admin.metrics.Metric;
import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metrics;
import dev.quorate.internal.node.health.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The register of metrics, and the table generated from it.
class MetricsPageTest {
    private static final List<Metric> ALL =
            Metrics.all(
                    new RedisReports(
                                    null,
                                    null,
                                    null,
                                    _ -> OptionalLong.empty(),
                                    new NodeMemory(new MemoryPlan(0, 0, 0)))
                            .metrics());
    private static final Path PAGE = Path.of("..", "docs", "operations", "metrics.md");

    /// Units and derived figures that Prometheus's conventions replace by base units.
    private static final List<String> OTHER_UNITS =
            List.of("_ms", "_millis", "_micros", "_nanos", "_kb", "_mib", "_percent");

    @Test
    void pageListsAllMetrics() throws IOException {
        GeneratedSection section = new GeneratedSection();
        section.table("name and labels", "type", "meaning");
        for (Metric metric : ALL) {
            String labels =
                    metric.labels().isEmpty() ? "" : "{" + String.join(", ", metric.labels()) + "}";
            section.row(
                    "`" + metric.name() + labels + "`", metric.kind().toString(), metric.help());
        }
        section.assertIsIn("operations/metrics.md", "metrics");
    }

    @Test
    void namesFollowTheConventions() {
        assertThat(ALL.stream().map(Metric::name)).doesNotHaveDuplicates();
        for (Metric metric : ALL) {
            assertThat(metric.name()).matches("(quorate|process|jvm)_[a-z_]+");
            assertThat(metric.name().endsWith("_total"))
                    .as(metric.name())
                    .isEqualTo(metric.kind() == Kind.COUNTER);
            assertThat(OTHER_UNITS).as(metric.name()).noneMatch(metric.name()::contains);
            assertThat(metric.help()).endsWith(".").doesNotContain("\n");
        }
    }

    @Test
    void dashboardAndAlertsUseMetricsThatExist() throws IOException {
        List<String> known = new ArrayList<>();
        for (Metric metric : ALL) {
            known.addAll(
                    metric.kind() == Kind.HISTOGRAM || metric.kind() == Kind.SUMMARY
                            ? List.of(
                                    metric.name() + "_bucket",
                                    metric.name() + "_count",
                                    metric.name() + "_sum")
                            : List.of(metric.name()));
        }
        for (String file : List.of("grafana-dashboard.json", "prometheus-alerts.yaml")) {
            String text = Files.readString(Path.of("..", "deploy", file));
            assertThat(Pattern.compile("\\b(quorate|process|jvm)_[a-z_]+").matcher(text).results())
                    .as(file)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(found -> assertThat(known).contains(found.group()));
        }
    }

    @Test
    void everyKindOfProblemHasAnAlert() throws IOException {
        String alerts = Files.readString(Path.of("..", "deploy", "prometheus-alerts.yaml"));
        Set<Problem.Kind> withOwnMetric =
                Set.of(
                        Problem.Kind.NODE_DEGRADED,
                        Problem.Kind.REPLICAS_DIFFER,
                        Problem.Kind.TRANSACTIONS_IN_DOUBT,
                        Problem.Kind.DISK_LOW);
        String page = Files.readString(PAGE.resolveSibling("../reference/problems.md"));
        for (Problem.Kind kind : Problem.Kind.values()) {
            assertThat(page).contains("`" + kind.label() + "`");
            assertThat(alerts.contains(kind.label()))
                    .as(kind.label())
                    .isNotEqualTo(withOwnMetric.contains(kind));
        }
    }

    @Test
    @Tag("full")
    void alertsFireInTheStatesOfTheirTests() throws Exception {
        Process promtool =
                new ProcessBuilder(
                                "promtool",
                                "test",
                                "rules",
                                "../deploy/prometheus-alerts.test.yaml")
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
    }

    @Test
    void alertsOfThePageAreInTheFileOfAlerts() throws IOException {
        String page = Files.readString(PAGE);
        String alerts = Files.readString(Path.of("..", "deploy", "prometheus-alerts.yaml"));
        assertThat(Pattern.compile("\\| `(.+ [<>=]+ .+)` \\|").matcher(page).results())
                .hasSize(9)
                .allSatisfy(found -> assertThat(alerts).contains(found.group(1)));
    }
}

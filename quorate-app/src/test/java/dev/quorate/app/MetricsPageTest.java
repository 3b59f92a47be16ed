package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.admin.metrics.Metric;
import dev.quorate.admin.metrics.Metric.Kind;
import dev.quorate.admin.metrics.Metrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The register of metrics, and the page generated from it. `-Ddocs.rewrite` updates the page.
class MetricsPageTest {
    private static final List<Metric> ALL = Metrics.all(new RedisReports(null, null).metrics());
    private static final Path PAGE = Path.of("..", "docs", "operations", "metrics.md");

    /// Units and derived figures that Prometheus's conventions replace by base units.
    private static final List<String> OTHER_UNITS =
            List.of("_ms", "_millis", "_micros", "_nanos", "_kb", "_mib", "_percent");

    @Test
    void pageListsAllMetrics() throws IOException {
        if (System.getProperty("docs.rewrite") != null) {
            Files.writeString(PAGE, page());
        }
        assertThat(PAGE)
                .as("out of date: run the tests of quorate-app once with -Ddocs.rewrite")
                .hasContent(page());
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
    void alertsOfThePageAreInTheFileOfAlerts() throws IOException {
        String alerts = Files.readString(Path.of("..", "deploy", "prometheus-alerts.yaml"));
        assertThat(Pattern.compile("\\| `(.+ [<>=]+ .+)` \\|").matcher(INTRODUCTION).results())
                .hasSize(8)
                .allSatisfy(found -> assertThat(alerts).contains(found.group(1)));
    }

    private static String page() {
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Metric metric : ALL) {
            page.append("| `").append(metric.name());
            if (!metric.labels().isEmpty()) {
                page.append('{').append(String.join(", ", metric.labels())).append('}');
            }
            page.append("` | ").append(metric.kind());
            page.append(" | ").append(metric.help()).append(" |\n");
        }
        return page.toString();
    }

    private static final String INTRODUCTION =
            """
            # Metrics

            <!-- Generated: run the tests of quorate-app with -Ddocs.rewrite to update it. -->

            Each node serves its metrics at `/metrics` of its admin address, in the text format of
            Prometheus:

            ```yaml
            scrape_configs:
              - job_name: quorate
                static_configs:
                  - targets: ["10.0.0.1:8081", "10.0.0.2:8081", "10.0.0.3:8081"]
            ```

            ## What to watch

            [`deploy/prometheus-alerts.yaml`](../../deploy/prometheus-alerts.yaml) has these alerts,
            and [`deploy/grafana-dashboard.json`](../../deploy/grafana-dashboard.json) is a dashboard
            to import into Grafana.

            | alert on | expression |
            |---|---|
            | a node that should get no requests | `quorate_ready == 0` |
            | a problem of a node that still serves | `quorate_degraded == 1` |
            | groups without a leader | `max by (job) (quorate_groups_leaderless) > 0` |
            | [replicas that differ](check.md) | `max by (job, group, replicas) (quorate_replica_mismatch) > 0` |
            | little disk space | `quorate_disk_free_bytes < 10e9` |
            | a certificate that is not renewed | `quorate_certificate_expiration_timestamp_seconds - time() < 3 * 86400` |
            | slow writes (99th percentile) | `histogram_quantile(0.99, sum by (le) (rate(quorate_request_duration_seconds_bucket{type="write"}[5m]))) > 0.1` |
            | a slow disk | `histogram_quantile(0.99, sum by (instance, le) (rate(quorate_journal_force_duration_seconds_bucket[5m]))) > 0.05` |

            ## Traces

            ```toml
            [tracing]
            endpoint = "http://127.0.0.1:4318"
            ratio = "0.001"
            ```

            sends traces of a share of the commands of Redis clients to an OpenTelemetry collector
            (OTLP over HTTP). A trace begins at the node that received the command, and has a span
            for each stage:

            | span | time | usual cause |
            |---|---|---|
            | `wait` | until the write was in the log of its group's leader: earlier commands of the connection, the reactor, the way to the leader | a change of leader, a full queue |
            | `replicate` | from then, by log time, until a majority had forced it to disk | slow disks or network |
            | `apply` | until the state machine had executed it | large commands and scripts, also those before it |
            | `read` | instead of these three, for reads | a change of leader, a busy node |
            | `answer` | until the answer was sent | earlier commands of the connection |

            If another node led the group (port `redis.plain`), `replicate` has the execution, too.
            Spans have the names of commands, the group and the client's address, but no keys or
            values. Commands never wait for the collector: while it is slow or down, spans are
            dropped and counted in `quorate_trace_spans_total`.

            ## All metrics

            Counters start at 0 with the node. Figures of the reactor and the replicas are at most a
            second old.

            | name and labels | type | meaning |
            |---|---|---|
            """;
}

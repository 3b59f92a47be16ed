package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeMetricsTest {
    @TempDir Path directory;

    @Test
    void aRegistryOfTheApplicationHasTheSeriesOfTheAdminInterface() throws Exception {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Quorate node = Quorate.startSingle(directory, Services.of());
                NodeAdmin admin =
                        NodeAdmin.start(
                                node,
                                directory,
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                NodeMetrics metrics = new NodeMetrics(node, directory);
                HttpClient http = HttpClient.newHttpClient()) {
            metrics.bindTo(registry);
            FunctionCounter applied =
                    registry.get("quorate.requests").tag("outcome", "applied").functionCounter();
            double before = applied.count();

            node.settings().set("colour", "red");

            await().until(() -> applied.count() > before);
            assertThat(registry.get("quorate.journal.force.duration").timer().count()).isPositive();
            String own =
                    http.send(
                                    HttpRequest.newBuilder(URI.create(admin.url() + "/metrics"))
                                            .build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .body();
            assertThat(own)
                    .contains(
                            "{type=\"write\",le=\"0.00025\"} ",
                            "{type=\"write\",le=\"1\"} ",
                            "jvm_gc_collection_seconds_sum{")
                    .containsPattern("force_duration_seconds_bucket\\{le=\"10\"} [1-9]");
            assertThat(series(registry.scrape())).hasSizeGreaterThan(80).containsAll(series(own));
            assertThat(registry.scrape()).doesNotContain("jvm_");
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void settingsOfBackupsReachTheListAndTheMetrics() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Quorate node = Quorate.startSingle(directory, Services.of());
                NodeMetrics metrics = new NodeMetrics(node, directory)) {
            node.settings().set("cluster.archive", "/backups");
            node.settings().set("cluster.backup.last", "1970-01-01T00:01:00Z");

            metrics.bindTo(registry);

            assertThat(registry.scrape())
                    .contains(
                            "quorate_problems{kind=\"archive-stopped\",severity=\"critical\"} 1",
                            "quorate_problems{kind=\"replicas-missing\",severity=\"critical\"} 0",
                            "quorate_backup_last_success_timestamp_seconds 60");
        }
    }

    /// Of each type line and each sample: its words without the value, in any order.
    private static List<Set<String>> series(String text) {
        return text.lines()
                .filter(line -> line.matches("(# TYPE )?quorate_.*"))
                .map(line -> line.replaceFirst(" [-0-9.E]+$", ""))
                .map(line ->
                        Pattern.compile("(?<=le=\")[-0-9.E]+")
                                .matcher(line)
                                .replaceAll(bound -> Double.valueOf(bound.group()).toString()))
                .map(line -> Set.of(line.split("[{,}]")))
                .toList();
    }
}

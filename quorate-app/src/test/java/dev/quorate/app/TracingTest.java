package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.app.OtlpReceiver.Span;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.tracing.TraceExporter;
import dev.quorate.internal.admin.http.Diagnostics;
import dev.quorate.node.Founders;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// A node that exports traces, with a collector that ends.
class TracingTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir private Path directory;

    private final FreePorts ports = new FreePorts(new Random());
    private final String redis = "127.0.0.1:" + ports.any();
    private final String admin = "127.0.0.1:" + ports.any();

    @Test
    void commandsAreTracedThroughTheirStagesAndServedWithoutACollector() throws Exception {
        OtlpReceiver collector = new OtlpReceiver();
        collector.require("s3cret");
        try (collector;
                RunningNode _ = start(collector.url() + "?key=s3cret", "1");
                Jedis jedis = connect()) {
            jedis.set("k", "v");
            jedis.get("k");

            assertStages(collector, "SET", "wait", "replicate", "apply", "answer");
            assertStages(collector, "GET", "read", "answer");
            await().atMost(TIMEOUT).until(() -> spans("exported") == collector.spans().size());
            assertThat(spans("dropped")).isZero();

            assertThatARefusalIsLoggedWithItsStatus(collector, jedis);
            assertThat(Diagnostics.stopped(directory.resolve("node-1")).toString())
                    .contains(collector.url())
                    .doesNotContain("s3cret");

            // when the collector ends
            long dropped = spans("dropped");
            collector.close();
            assertThat(jedis.incr("n")).isEqualTo(1);
            await().atMost(TIMEOUT).until(() -> spans("dropped") > dropped);
            assertThat(jedis.incr("n")).isEqualTo(2);
        }
    }

    private static void assertThatARefusalIsLoggedWithItsStatus(
            OtlpReceiver collector, Jedis jedis) {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(TraceExporter.class);
        logger.addAppender(log);
        try {
            collector.require("another");
            jedis.get("k");
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(log.list.toString())
                                    .contains("HTTP status 401")
                                    .doesNotContain("s3cret"));
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void noErrorAndNoBundleShowsACredential() throws IOException {
        for (String url : List.of("http://bob:s3cret@127.0.0.1:4318", "bob:s3cret /@127.0.0.1")) {
            assertThatThrownBy(() ->
                            QuorateConfig.load(
                                    directory, Map.of(), Map.of("tracing.endpoint", url)))
                    .hasMessageContaining("tracing.headers-file")
                    .hasMessageNotContaining("s3cret");
        }
        QuorateConfig config =
                QuorateConfig.load(directory, Map.of(), Map.of("tracing.headers-file", "headers"));
        assertThatThrownBy(() -> RunningNode.check(config)).hasMessageContaining("must be a file");
        for (String line :
                List.of("Bearer s3cret", "Host: s3cret", "a: s3cret", "B: s3cret\u00e9")) {
            Files.writeString(directory.resolve("headers"), "A: b\n" + line);
            assertThatThrownBy(() -> RunningNode.check(config))
                    .hasMessageContaining("line 2")
                    .hasMessageNotContaining("s3cret");
        }
        Files.writeString(
                directory.resolve("node.log"), "dropped, http://bob:s3cret@127.0.0.1/v1\n");
        assertThat(Diagnostics.stopped(directory).toString())
                .contains("@127.0.0.1/v1")
                .doesNotContain("s3cret");
    }

    /// Asserts that the stages of a command follow each other from its begin to its end.
    private static void assertStages(OtlpReceiver collector, String command, String... stages) {
        await(command)
                .atMost(TIMEOUT)
                .until(() ->
                        collector.spans().stream().anyMatch(span -> span.name().equals(command)));
        Span root =
                collector.spans().stream()
                        .filter(span -> span.name().equals(command))
                        .findFirst()
                        .orElseThrow();
        assertThat(root.parent()).isEmpty();
        List<Span> found =
                collector.spans().stream()
                        .filter(span -> span.parent().equals(root.id()))
                        .sorted(
                                Comparator.comparingLong(Span::beganNanos)
                                        .thenComparingLong(Span::endNanos))
                        .toList();
        assertThat(found).extracting(Span::name).containsExactly(stages);
        assertThat(found).extracting(Span::trace).containsOnly(root.trace());
        long endNanos = root.beganNanos();
        for (Span stage : found) {
            assertThat(stage.beganNanos()).isEqualTo(endNanos);
            endNanos = stage.endNanos();
        }
        assertThat(endNanos).isEqualTo(root.endNanos()).isGreaterThan(root.beganNanos());
    }

    private RunningNode start(String endpoint, String ratio) throws IOException {
        Map<String, String> settings = new HashMap<>();
        settings.put("engine.kind", "memory");
        settings.put("journal.segment", "8MiB");
        settings.put("tracing.endpoint", endpoint);
        settings.put("tracing.ratio", ratio);
        settings.put("tracing.headers-file", "headers");
        Path home = directory.resolve("node-1");
        Founders.Founder founder =
                new Founders.Founder(home, "127.0.0.1:" + ports.any(), redis, admin, settings);
        Founders.prepare(new Founders.Plan(List.of(founder), 1, 1, directory.resolve("ca")));
        Files.writeString(
                home.resolve("headers"), "\uFEFF# token\r\nAuthorization: Bearer s3cret\r\n");
        return RunningNode.start(home);
    }

    private Jedis connect() {
        Jedis jedis = new Jedis(HostAndPort.from(redis));
        await("the Redis listener")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> "PONG".equals(jedis.ping()));
        return jedis;
    }

    private long spans(String result) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://" + admin + "/metrics")).build();
            String line = "quorate_trace_spans_total{result=\"" + result + "\"} ";
            return client.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(metric -> metric.startsWith(line))
                    .mapToLong(metric -> (long) Double.parseDouble(metric.substring(line.length())))
                    .findFirst()
                    .orElseThrow();
        }
    }
}

package dev.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.client.QuorateClient;
import dev.quorate.entity.Entity;
import dev.quorate.entity.TaskHandler;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SpanProcessor;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/// Three nodes and a client, whose applications have Spring Boot's tracing with the OpenTelemetry
/// SDK, and no code for it.
@Tag("full")
class SpringTracesTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
    private static final Map<String, String> LOGGED_TRACES = new ConcurrentHashMap<>();
    private static final List<ConfigurableApplicationContext> APPLICATIONS = new ArrayList<>();

    @TempDir static Path directory;

    record Place(String warehouse) implements Write<String> {}

    record Ship() implements Write<String> {}

    record Decline() implements Write<String> {}

    record Dawdle() implements Write<String> {}

    record Get() implements Read<String> {}

    record Mail() {}

    record Checkout(String order) implements Write<String> {}

    record Count() implements Read<Long> {}

    private static final Entity<String> ORDER =
            Entity.of("order", "")
                    .onWrite(
                            Place.class,
                            (one, place) -> {
                                one.send("order", place.warehouse(), new Ship());
                                return log("handler");
                            })
                    .onWrite(Ship.class, (one, _) -> one.start(new Mail()) + log("delivery"))
                    .onWrite(
                            Decline.class,
                            (_, _) -> {
                                throw new Refusal("no");
                            })
                    .onWrite(
                            Dawdle.class,
                            (one, _) -> {
                                for (long end = System.nanoTime() + 300_000_000;
                                        System.nanoTime() - end < 0; ) {
                                    LockSupport.parkNanos(10_000_000);
                                }
                                return one.set("slow");
                            })
                    .onRead(Get.class, (one, _) -> one.get());

    private static String log(String place) {
        return Objects.toString(LOGGED_TRACES.put(place, String.valueOf(MDC.get("traceId"))));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Traced {
        @Bean
        SpanProcessor spans() {
            return SimpleSpanProcessor.create(SPANS);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Traced.class)
    static class Shop {
        @Bean
        Entity<String> order() {
            return ORDER;
        }

        @Bean
        TaskHandler<Mail> mailer() {
            return (_, _) -> {
                var _ = log("task");
                return null;
            };
        }

        @Bean
        Procedures procedures() {
            return Procedures.of()
                    .transaction(
                            Checkout.class,
                            checkout -> List.of(checkout.order()),
                            (tx, checkout) -> tx.ask(ORDER, checkout.order(), new Get()))
                    .query(
                            Count.class,
                            (node, _) -> {
                                try (var all = node.entities(ORDER).askEach(new Get())) {
                                    return all.count();
                                }
                            });
        }
    }

    private static ConfigurableApplicationContext start(
            Class<?> application, String name, String... properties) {
        return new SpringApplicationBuilder(application)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "spring.application.name=" + name,
                        "management.tracing.sampling.probability=1")
                .properties(properties)
                .run();
    }

    @BeforeAll
    static void formCluster() throws Exception {
        ClusterSecret.generate(directory.resolve("secret"));
        List<String> free = Stream.generate(StarterTest::freeAddress).distinct().limit(6).toList();
        IntStream.range(0, 3)
                .mapToObj(i ->
                        CompletableFuture.supplyAsync(
                                () ->
                                        start(
                                                Shop.class,
                                                "node" + i,
                                                "quorate.node.directory="
                                                        + directory.resolve("node" + i),
                                                "quorate.node.cluster=shop",
                                                "quorate.node.secret="
                                                        + directory.resolve("secret"),
                                                "quorate.node.founders="
                                                        + String.join(",", free.subList(0, 3)),
                                                "quorate.node.settings.cluster.groups=6",
                                                "quorate.node.settings.links.listen=" + free.get(i),
                                                "quorate.node.settings.redis.listen="
                                                        + free.get(3 + i),
                                                "quorate.node.settings.journal.segment=16MiB",
                                                "quorate.node.settings.limits.drain=200ms"),
                                Thread.ofPlatform()::start))
                .toList()
                .forEach(node -> APPLICATIONS.add(node.join()));
        APPLICATIONS.add(
                start(
                        Traced.class,
                        "client",
                        "quorate.client.addresses=" + free.get(3),
                        "quorate.client.deadline=2m"));
    }

    @AfterAll
    static void stop() {
        APPLICATIONS.parallelStream().forEach(ConfigurableApplicationContext::close);
    }

    private static Quorate node() {
        return APPLICATIONS.getFirst().getBean(Quorate.class);
    }

    private static QuorateClient client() {
        return APPLICATIONS.getLast().getBean(QuorateClient.class);
    }

    /// The span with a name that has ended last.
    private static SpanData span(String name) {
        return await().atMost(LIMIT)
                .until(
                        () ->
                                SPANS.getFinishedSpanItems().reversed().stream()
                                        .filter(one -> one.getName().equalsIgnoreCase(name))
                                        .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /// Its name, and those of its ancestors.
    private static List<String> pathOf(String name) {
        List<String> path = new ArrayList<>();
        SpanData span = span(name);
        while (span.getParentSpanContext().isValid()) {
            path.addFirst(span.getName());
            String parent = span.getParentSpanId();
            span =
                    await().atMost(LIMIT)
                            .until(
                                    () ->
                                            SPANS.getFinishedSpanItems().stream()
                                                    .filter(one -> one.getSpanId().equals(parent))
                                                    .findFirst(),
                                    Optional::isPresent)
                            .orElseThrow();
        }
        path.addFirst(span.getName());
        return path;
    }

    private static String serviceOf(SpanData span) {
        return String.valueOf(
                span.getResource().getAttribute(AttributeKey.stringKey("service.name")));
    }

    private static Optional<NodeId> leaderOf(String key) {
        return Optional.ofNullable(
                        node().view()
                                .groupOf(KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8))))
                .map(ClusterView.Group::leader);
    }

    @Test
    void oneTraceLeadsFromTheClientThroughAMessageToATaskOnAnotherNode() {
        String warehouse =
                await().atMost(LIMIT)
                        .until(
                                () ->
                                        IntStream.range(0, 50)
                                                .mapToObj(i -> "secret-" + i)
                                                .filter(key ->
                                                        !leaderOf(key).equals(leaderOf("secret")))
                                                .findFirst(),
                                Optional::isPresent)
                        .orElseThrow();

        client().entity("order", "secret").ask(new Place(warehouse));

        assertThat(pathOf("task order Mail"))
                .containsExactly(
                        "call order Place",
                        "handler order Place",
                        "send order Ship",
                        "delivery order Ship",
                        "send order Mail",
                        "task order Mail");
        assertThat(serviceOf(span("call order Place"))).isEqualTo("client");
        assertThat(serviceOf(span("task order Mail")))
                .isNotEqualTo(serviceOf(span("handler order Place")));
        assertThat(LOGGED_TRACES)
                .hasSize(3)
                .allSatisfy(
                        (_, id) -> assertThat(id).isEqualTo(span("call order Place").getTraceId()));
        assertThat(SPANS.getFinishedSpanItems())
                .noneMatch(one -> one.getAttributes().toString().contains("secret"));
    }

    @Test
    void proceduresTransactionsAndQueriesAreParts() {
        client().call(new Checkout("a"));
        assertThat(pathOf("handler order Get"))
                .containsExactly("call Checkout", "procedure Checkout", "handler order Get");

        client().call(new Count());
        assertThat(pathOf("query quorate.entities.each"))
                .startsWith("call Count", "procedure Count");

        Observation.createNotStarted(
                        "request", APPLICATIONS.getFirst().getBean(ObservationRegistry.class))
                .observe(() ->
                        node().transact(List.of("a", "b"), tx -> tx.ask(ORDER, "b", new Get())));
        assertThat(pathOf("handler order Get"))
                .containsExactly("request", "transaction SpringTracesTest", "handler order Get");
    }

    @Test
    void timersHaveTheTypeTheMessageAndTheOutcome() {
        assertThatThrownBy(
                        () -> node().entity(ORDER, "secret").withDeadline(LIMIT).ask(new Decline()))
                .isInstanceOf(Refusal.class);

        for (String name : List.of("quorate.call", "quorate.handler")) {
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(
                                            APPLICATIONS.stream()
                                                    .flatMap(one ->
                                                            one
                                                                    .getBean(MeterRegistry.class)
                                                                    .find(name)
                                                                    .tag("message", "Decline")
                                                                    .timers()
                                                                    .stream())
                                                    .map(timer ->
                                                            timer.getId().getTags().toString()))
                                    .containsExactly(
                                            "[tag(error=none), tag(message=Decline),"
                                                    + " tag(outcome=refused), tag(type=order)]"));
        }
    }

    @Test
    void theSlowLogHasHandlersWithTheirKeysWaitsAndTraces() {
        Stream.generate(() -> client().entity("order", "slow").askAsync(new Dawdle()))
                .limit(3)
                .toList()
                .forEach(CompletableFuture::join);

        List<CallObserver.SlowRun> runs =
                APPLICATIONS.subList(0, 3).stream()
                        .flatMap(one ->
                                one
                                        .getBean(Quorate.class)
                                        .internal()
                                        .entityClient()
                                        .node
                                        .observer()
                                        .slowRuns()
                                        .stream())
                        .filter(run -> run.message().equals("Dawdle"))
                        .toList();
        assertThat(runs)
                .hasSizeGreaterThanOrEqualTo(3)
                .allMatch(run -> run.key().equals("slow") && run.waitedNanos() > 0)
                .extracting(CallObserver.SlowRun::traceId)
                .contains(span("call order Dawdle").getTraceId());
    }
}

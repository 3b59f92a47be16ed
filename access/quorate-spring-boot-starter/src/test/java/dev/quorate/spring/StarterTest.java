package dev.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeMetrics;
import dev.quorate.client.QuorateClient;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Task;
import dev.quorate.entity.TaskHandler;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.Read;
import dev.quorate.message.UnknownOutcomeException;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.node.Unique;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/// Three applications form a cluster from their properties, and a fourth one is their client.
class StarterTest {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<ConfigurableApplicationContext> NODES = new ArrayList<>();

    @TempDir static Path directory;
    private static List<String> listeners;
    private static ConfigurableApplicationContext client;

    record Add(long amount) implements Write<Long> {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Application {
        @Bean
        Jobs jobs() {
            return new Jobs();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Application.class)
    static class WithEntity {
        @Bean
        Entity<Long> counter() {
            return Entity.of("counter", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()))
                    .onWrite(
                            AddLater.class,
                            (count, add) ->
                                    count.start(add.doubled() ? new Twice() : new Single()));
        }

        /// It depends on the node, which must not depend on it.
        @Bean
        TaskHandler<Single> single(Quorate node) {
            return (task, input) -> new Add(node.ended().isDone() ? 0 : 1);
        }

        @Bean
        Procedures first() {
            return Procedures.of().query(First.class, (_, _) -> "a");
        }

        @Bean
        Procedures second() {
            return Procedures.of().query(Second.class, (_, _) -> "b");
        }

        @Bean
        Unique email() {
            return Unique.of("email");
        }

        @Bean
        EntityTable<Long> counters(Entity<Long> counter) {
            return EntityTable.of(counter, Column.integer("value"));
        }

        @Bean
        Doubler doubler() {
            return new Doubler();
        }
    }

    record AddLater(boolean doubled) implements Write<String> {}

    record First() implements Read<String> {}

    record Second() implements Read<String> {}

    record Single() {}

    record Twice() {}

    static class Doubler implements TaskHandler<Twice> {
        @Override
        public Write<?> run(Task task, Twice input) {
            return new Add(2);
        }
    }

    static class Jobs {
        @SchedulerLock(name = "often")
        public void often(Runnable work) {
            work.run();
        }

        @SchedulerLock(name = "daily", lockAtLeastFor = "9m")
        public void daily(Runnable work) {
            work.run();
        }
    }

    private static ConfigurableApplicationContext start(
            Class<?> application, String... properties) {
        return new SpringApplicationBuilder(application)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(properties)
                .run();
    }

    private static ConfigurableApplicationContext newClient() {
        return start(
                Application.class,
                "quorate.client.addresses[0]=" + listeners.getFirst(),
                "quorate.client.deadline=2m");
    }

    static String freeAddress() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        while (true) {
            // below the ports of outgoing connections
            int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
            try (var _ = new ServerSocket(port, 1, loopback);
                    var _ = new DatagramSocket(port, loopback)) {
                return "127.0.0.1:" + port;
            } catch (IOException _) {
                // it is taken
            }
        }
    }

    @BeforeAll
    static void formCluster() throws Exception {
        ClusterSecret.generate(directory.resolve("secret"));
        List<String> free = Stream.generate(StarterTest::freeAddress).distinct().limit(7).toList();
        listeners = free.subList(3, 6);
        List<Callable<ConfigurableApplicationContext>> starts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String[] properties = {
                "quorate.node.directory=" + directory.resolve("node" + i),
                "quorate.node.cluster=shop",
                "quorate.node.secret=" + directory.resolve("secret"),
                "quorate.node.founders=" + String.join(",", free.subList(0, 3)),
                "quorate.node.settings.links.listen=" + free.get(i),
                "quorate.node.settings.redis.listen=" + listeners.get(i),
                "quorate.node.settings.admin.listen=" + (i == 0 ? free.getLast() : ""),
                "quorate.node.settings.journal.segment=16MiB",
                "quorate.node.settings.limits.drain=200ms"
            };
            starts.add(() -> start(WithEntity.class, properties));
        }
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<ConfigurableApplicationContext> node : threads.invokeAll(starts)) {
                NODES.add(node.get());
            }
        }
        client = newClient();
    }

    @AfterAll
    static void stop() {
        Optional.ofNullable(client).ifPresent(ConfigurableApplicationContext::close);
        List<Quorate> nodes = NODES.stream().map(node -> node.getBean(Quorate.class)).toList();
        NODES.parallelStream().forEach(ConfigurableApplicationContext::close);
        assertThat(nodes).allMatch(node -> node.lifecycle() instanceof Lifecycle.Stopped);
    }

    private static String health(ConfigurableApplicationContext application) {
        String name =
                application.containsBean("quorateHealthIndicator")
                        ? "quorateHealthIndicator"
                        : "quorateClientHealthIndicator";
        return Objects.requireNonNull(application.getBean(name, HealthIndicator.class).health())
                .getStatus()
                .getCode();
    }

    @Test
    void aJobThatOutlastsItsApplicationIsInterruptedAndReleasesItsLock() throws Exception {
        CountDownLatch runs = new CountDownLatch(1);
        try (ConfigurableApplicationContext leaving = newClient()) {
            Jobs jobs = leaving.getBean(Jobs.class);
            Thread.ofPlatform()
                    .start(() ->
                            jobs.often(() -> {
                                runs.countDown();
                                while (!Thread.currentThread().isInterrupted()) {
                                    LockSupport.park();
                                }
                            }));
            runs.await();
        }

        List<String> ran = new ArrayList<>();
        client.getBean(Jobs.class).often(() -> ran.add("next"));
        assertThat(ran).containsExactly("next");
    }

    @Test
    void aJobThatHasExtendedItsLockIsInterruptedAfterItsFirstEnd() {
        CompletableFuture<Long> firstEndNanos = new CompletableFuture<>();
        CompletableFuture<Void> interrupted = new CompletableFuture<>();
        try (var provider = new QuorateLockProvider(client.getBean(QuorateClient.class))) {
            Runnable job =
                    () -> {
                        Optional<SimpleLock> held = Optional.empty();
                        Duration first = Duration.ofMillis(100);
                        // on a busy machine, a short lock ends before it is extended
                        while (held.isEmpty()) {
                            first = first.multipliedBy(2);
                            held =
                                    provider.lock(
                                                    new LockConfiguration(
                                                            Instant.now(),
                                                            "extended",
                                                            first,
                                                            Duration.ZERO))
                                            .flatMap(lock ->
                                                    lock.extend(
                                                            Duration.ofMinutes(10), Duration.ZERO));
                        }
                        firstEndNanos.complete(System.nanoTime() + first.toNanos());
                        while (!Thread.interrupted()) {
                            LockSupport.park();
                        }
                        interrupted.complete(null);
                        held.get().unlock();
                    };
            Thread.ofPlatform().daemon().start(job);
            await().atMost(LIMIT).until(() -> System.nanoTime() - firstEndNanos.join() > 0);
        }

        assertThat(interrupted).succeedsWithin(LIMIT);
    }

    @Test
    void emptyValuesOfTheClientsPropertiesAreIgnored() {
        try (ConfigurableApplicationContext application =
                start(
                        Application.class,
                        "quorate.client.addresses=" + listeners.getFirst() + ",",
                        "quorate.client.ssl-bundle=",
                        "quorate.client.deadline=2m")) {
            assertThat(application.getBean(QuorateClient.class).next("empty")).isPositive();
        }
    }

    @Test
    void theProceduresOfAllBeansAreOffered() {
        QuorateClient caller = client.getBean(QuorateClient.class);

        assertThat(caller.call(new First()) + caller.call(new Second())).isEqualTo("ab");
    }

    private static double meter(ConfigurableApplicationContext application, String name) {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        application.getBean("quorateClientMetrics", MeterBinder.class).bindTo(registry);
        return registry.get(name).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }

    /// A resource of a task that runs until it is interrupted.
    static final class Pool implements AutoCloseable {
        final CompletableFuture<Thread> user = new CompletableFuture<>();
        final CompletableFuture<Boolean> wasUserStopped = new CompletableFuture<>();

        @Override
        public void close() {
            wasUserStopped.complete(user.isDone() && user.join().isInterrupted());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(Application.class)
    static class WithPool {
        @Bean
        Entity<Long> counter() {
            return new WithEntity().counter();
        }

        @Bean
        Pool pool(Quorate node) {
            return new Pool();
        }

        @Bean
        TaskHandler<Single> single(Pool pool) {
            return (task, input) -> {
                pool.user.complete(Thread.currentThread());
                while (!pool.wasUserStopped.isDone()) {
                    LockSupport.parkNanos(1_000_000);
                }
                return null;
            };
        }
    }

    @Test
    @Tag("full")
    void aLazyNodeServesClientsAndEndsItsTasksBeforeTheirBeans() {
        String address = freeAddress();
        Pool pool;
        try (ConfigurableApplicationContext node =
                        start(
                                WithPool.class,
                                "spring.main.lazy-initialization=true",
                                "quorate.node.directory=" + directory.resolve("lazy"),
                                "quorate.node.settings.redis.listen=" + address);
                QuorateClient caller = QuorateClient.builder(address).deadline(LIMIT).connect()) {
            pool = node.getBean(Pool.class);
            caller.entity("counter", "a").ask(new AddLater(false));
            assertThat(pool.user).succeedsWithin(LIMIT);
        }

        assertThat(pool.wasUserStopped).isCompletedWithValue(true);
    }

    @Test
    void aUserWithoutAPasswordIsNotTheDefaultUser() {
        try (ConfigurableApplicationContext named =
                start(
                        Application.class,
                        "quorate.client.addresses=" + listeners.getFirst(),
                        "quorate.client.user=shop",
                        "quorate.client.deadline=2m")) {
            assertThatThrownBy(() ->
                            named.getBean(QuorateClient.class)
                                    .entity("counter", "u")
                                    .ask(new Add(1)))
                    .hasMessageContaining("WRONGPASS");
        }
        assertThatThrownBy(() ->
                        QuorateClient.builder("redis://shop:secret@localhost:1").build().close())
                .hasMessageContaining("host:port")
                .hasMessageNotContaining("secret");
    }

    @Test
    void aTableBeanIsQueried() {
        Quorate node = NODES.getFirst().getBean(Quorate.class);
        node.entity(NODES.getFirst().getBean(Entity.class), "queried")
                .withDeadline(LIMIT)
                .ask(new Add(4_711));

        assertThat(
                        Relation.of(NODES.getFirst().getBean(EntityTable.class).table())
                                .where(Expr.column("value").eq(4_711))
                                .list(node.queries().within(LIMIT)))
                .map(Row::key)
                .containsExactly("queried");
    }

    @Test
    void aUniqueBeanIsHosted() {
        EntityRef address =
                NODES.getFirst()
                        .getBean(Quorate.class)
                        .entity(NODES.getFirst().getBean(Unique.class).entity(), "a@example.org");
        address.withDeadline(LIMIT).ask(new Unique.Claim("ada"));

        assertThat(address.ask(new Unique.Owner())).contains("ada");
    }

    @Test
    void anEntityBeanServesNodesAndClientsWhichReportHealthAndMetrics() {
        ConfigurableApplicationContext node = NODES.getLast();
        assertThat(client.getBean(QuorateClient.class).entity("counter", "a").ask(new Add(2)))
                .isEqualTo(2);
        Entity<?> counter = node.getBean(Entity.class);
        assertThat(node.getBean(Quorate.class).entity(counter, "a").ask(new Add(3))).isEqualTo(5);

        for (ConfigurableApplicationContext one : List.of(client, node)) {
            await().atMost(LIMIT).until(() -> health(one), "UP"::equals);
        }
        assertThat(meter(client, "quorate.client.calls")).isPositive();
        assertThat(node.getBean("quorateMetrics")).isInstanceOf(NodeMetrics.class);
    }

    @Test
    void aClientWithoutAClusterStartsAndIsDownAndAMisspeltPropertyIsNamed() {
        String address = "quorate.client.addresses=" + freeAddress();
        try (ConfigurableApplicationContext alone = start(Application.class, address)) {
            assertThat(health(alone)).isEqualTo("DOWN");
        }
        assertThatThrownBy(() -> start(Application.class, address, "quorate.client.pasword=x"))
                .hasStackTraceContaining("quorate.client.pasword");
    }

    @Test
    void shedLockRunsAJobInOneApplicationAtATimeAndKeepsItsMinimum() {
        Jobs here = client.getBean(Jobs.class);
        Jobs there = NODES.getFirst().getBean(Jobs.class);
        List<String> ran = new CopyOnWriteArrayList<>();

        here.often(() -> {
            ran.add("client");
            // ShedLock is reentrant within a thread
            CompletableFuture.runAsync(() -> there.often(() -> ran.add("meanwhile"))).join();
        });
        there.often(() -> ran.add("node"));
        there.daily(() -> ran.add("daily"));
        here.daily(() -> ran.add("daily again"));

        assertThat(ran).containsExactly("client", "node", "daily");
    }

    @Test
    void aShedLockOutlivesItsClientAndEndsAtItsTime() {
        LockConfiguration hour =
                new LockConfiguration(Instant.now(), "long", Duration.ofHours(1), Duration.ZERO);
        LockProvider other = client.getBean(LockProvider.class);
        try (ConfigurableApplicationContext gone = newClient()) {
            assertThat(gone.getBean(LockProvider.class).lock(hour)).isPresent();
        }
        assertThat(other.lock(hour)).isEmpty();

        LockConfiguration second =
                new LockConfiguration(Instant.now(), "short", Duration.ofHours(1), Duration.ZERO);
        SimpleLock shortened =
                other.lock(second)
                        .orElseThrow()
                        .extend(Duration.ofMillis(100), Duration.ZERO)
                        .orElseThrow();
        await().atMost(LIMIT)
                .until(() -> NODES.getFirst().getBean(LockProvider.class).lock(second).isPresent());
        assertThat(shortened.extend(Duration.ofHours(1), Duration.ZERO)).isEmpty();
    }

    @Test
    void aLockOfTheRegistryIsReentrantAndReportsItsLoss() throws Exception {
        LockRegistry<?> other = NODES.getFirst().getBean(QuorateLockRegistry.class);
        Lock lock;
        long token;
        try (ConfigurableApplicationContext own = newClient()) {
            QuorateLockRegistry registry = own.getBean(QuorateLockRegistry.class);
            lock = registry.obtain("file");
            assertThat(lock.tryLock()).isTrue();
            token =
                    registry.<Long, RuntimeException>executeLocked(
                            "file", () -> registry.token("file"));
            assertThat(other.obtain("file").tryLock()).isFalse();
            assertThat(CompletableFuture.supplyAsync(lock::tryLock).join()).isFalse();
        }
        assertThatThrownBy(lock::unlock).isInstanceOf(ConcurrentModificationException.class);
        QuorateLockRegistry next = client.getBean(QuorateLockRegistry.class);
        assertThat(next.<Long, RuntimeException>executeLocked("file", () -> next.token("file")))
                .isGreaterThan(token);
    }

    @Test
    void springIntegrationElectsOneLeaderAfterTheOther() {
        LockRegistryLeaderInitiator first =
                new LockRegistryLeaderInitiator(client.getBean(LockRegistry.class));
        LockRegistryLeaderInitiator second =
                new LockRegistryLeaderInitiator(NODES.getFirst().getBean(LockRegistry.class));
        try {
            first.start();
            await().atMost(LIMIT).until(first.getContext()::isLeader);
            second.start();
            await().atMost(LIMIT)
                    .until(() ->
                            NODES.getFirst()
                                            .getBean(Quorate.class)
                                            .metadata()
                                            .view()
                                            .registry()
                                            .valuesOf("lock", "leader")
                                            .size()
                                    == 1);
            assertThat(second.getContext().isLeader()).isFalse();
            first.stop();
            await().atMost(LIMIT).until(second.getContext()::isLeader);
        } finally {
            first.destroy();
            second.destroy();
        }
    }

    @Test
    void beansRunTasks() {
        EntityRef counter =
                NODES.get(0)
                        .getBean(Quorate.class)
                        .entity(NODES.get(0).getBean(Entity.class), "tasks");
        counter.ask(new AddLater(false));
        counter.ask(new AddLater(true));
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(counter.ask(new Add(0))).isEqualTo(3));
    }

    @Test
    void aFailedNodeFailsBothProbesAlsoIfTheStartEndsLater() {
        try (ConfigurableApplicationContext application = start(Application.class)) {
            ApplicationAvailability probes = application.getBean(ApplicationAvailability.class);
            CompletableFuture<Lifecycle> ended = new CompletableFuture<>();
            application.addApplicationListener(new NodeAvailability(ended, application));
            assertThat(probes.getLivenessState()).isEqualTo(LivenessState.CORRECT);

            ended.complete(new Lifecycle.Failed("the journal has failed"));
            AvailabilityChangeEvent.publish(application, ReadinessState.ACCEPTING_TRAFFIC);

            assertThat(probes.getLivenessState()).isEqualTo(LivenessState.BROKEN);
            assertThat(probes.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
        }
        assertThat(NODES.getFirst().getBeansOfType(NodeAvailability.class)).hasSize(1);
    }

    @Test
    void aReloadedBundleGivesANewContext() {
        DefaultSslBundleRegistry bundles =
                new DefaultSslBundleRegistry("q", SslBundle.of(SslStoreBundle.NONE));
        Supplier<SSLContext> contexts = QuorateClientAutoConfiguration.currentContext(bundles, "q");
        SSLContext first = contexts.get();
        assertThat(contexts.get()).isSameAs(first);

        bundles.updateBundle("q", SslBundle.of(SslStoreBundle.NONE));

        assertThat(contexts.get()).isNotSameAs(first);
    }

    @Test
    void anExtensionIsRetriedWhileItsLockLasts() {
        AtomicInteger calls = new AtomicInteger();
        TimedLock failsTwice =
                new TimedLock() {
                    @Override
                    public long token() {
                        return 1;
                    }

                    @Override
                    public boolean keepFor(Duration time) {
                        if (calls.incrementAndGet() <= 2) {
                            throw new UnknownOutcomeException("no node replies");
                        }
                        return true;
                    }
                };
        Locks locks =
                (Locks)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Locks.class},
                                (_, method, _) ->
                                        method.getName().equals("isOpen")
                                                ? (Object) true
                                                : Optional.of(failsTwice));
        try (var provider = new QuorateLockProvider(locks)) {
            SimpleLock held =
                    provider.lock(new LockConfiguration(Instant.now(), "job", LIMIT, Duration.ZERO))
                            .orElseThrow();

            held.extend(LIMIT, Duration.ZERO).orElseThrow().unlock();
        }
        assertThat(calls).hasValue(4);
    }

    /// An application in a process of its own.
    public static final class OwnProcess {
        private OwnProcess() {}

        public static void main(String[] properties) {
            new SpringApplicationBuilder(WithEntity.class).properties(properties).run();
        }
    }

    @Test
    @Tag("full")
    void sigtermEndsAStartThatWaitsForTheOtherFounders() throws Exception {
        Path home = directory.resolve("waiting");
        List<String> founders =
                Stream.generate(StarterTest::freeAddress).distinct().limit(3).toList();
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                OwnProcess.class.getName(),
                                "quorate.node.directory=" + home,
                                "quorate.node.cluster=alone",
                                "quorate.node.secret=" + directory.resolve("secret"),
                                "quorate.node.founders=" + String.join(",", founders),
                                "quorate.node.settings.links.listen=" + founders.getFirst())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("waiting.log").toFile())
                        .start();
        try {
            await().atMost(LIMIT)
                    .until(() -> Files.exists(home.resolve("forming")) || !process.isAlive());
            assertThat(process.isAlive())
                    .as(Files.readString(directory.resolve("waiting.log")))
                    .isTrue();

            process.destroy();

            assertThat(process.waitFor(LIMIT)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }
}

package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.StateScan;
import dev.quorate.api.Viewable;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.views.GroupState;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/// Each kind of failure at each place where a node calls the application. It is logged and shows in
/// `health`, and the rest of the node continues.
@Tag("full")
@Tag("always")
class UserFailuresTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String KEY = "k";
    private static final VShardId VSHARD = KeySlot.vshardOf(Bytes.utf8(KEY).toByteArray());
    private static final Service<Long, Long, Long> FAULTY =
            Service.of(
                    "faulty",
                    () -> new Counts(true),
                    new Service.Codecs<>(
                            Formats.LONG,
                            new Numbers("query"),
                            new Numbers("answer"),
                            Json.codec(Saved.class)));
    private static final Service<Long, Long, Long> OTHER =
            Json.service("other", () -> new Counts(false));
    private static final GatherOperation<GroupState, Long, Long> GATHER =
            GatherOperation.of(
                    "faulty",
                    GroupState.class,
                    Formats.LONG,
                    Formats.LONG,
                    (_, _, _, _) -> reach("gather"),
                    (_, _, _) -> reach("combine"));

    private static final GatherOperation<AutoCloseable, Long, Long> VIEWING =
            GatherOperation.of(
                    "viewing",
                    AutoCloseable.class,
                    Formats.LONG,
                    Formats.LONG,
                    (_, _, _, _) -> 1L,
                    (_, left, right) -> left + right);

    private static final AtomicReference<Armed> ARMED = new AtomicReference<>();
    private static final Queue<String> LOG = new ConcurrentLinkedQueue<>();
    private static final AppenderBase<ILoggingEvent> APPENDER =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent line) {
                    LOG.add(
                            line.getFormattedMessage()
                                    + ThrowableProxyUtil.asString(line.getThrowableProxy()));
                }
            };

    @TempDir Path directory;
    private Quorate node;

    enum Fault {
        CHECKED,
        ERROR,
        INTERRUPTED_EXCEPTION,
        INTERRUPT
    }

    private record Armed(String place, Fault fault) {}

    private record Saved(Map<String, Long> counts) {}

    /// Fails once if this place is armed.
    private static long reach(String place) {
        Armed armed = ARMED.get();
        if (armed != null && armed.place().equals(place) && ARMED.compareAndSet(armed, null)) {
            switch (armed.fault()) {
                case CHECKED -> raise(new IOException(armed.toString()));
                case ERROR -> raise(new AssertionError(armed.toString()));
                case INTERRUPTED_EXCEPTION -> raise(new InterruptedException(armed.toString()));
                case INTERRUPT -> Thread.currentThread().interrupt();
            }
        }
        return 1;
    }

    @SuppressWarnings("unchecked") // as Kotlin throws
    private static <T extends Throwable> void raise(Throwable failure) throws T {
        throw (T) failure;
    }

    private record Numbers(String name) implements Codec<Long> {
        @Override
        public Bytes encode(Long value) {
            reach("encode " + name);
            return Formats.LONG.encode(value);
        }

        @Override
        public Long decode(Bytes encoded) {
            reach("decode " + name);
            return Formats.LONG.decode(encoded);
        }

        @Override
        public long digest(Bytes encoded) {
            return reach("digest " + name);
        }
    }

    /// Each command sets a timer.
    private static final class Counts implements TransactionalState<Long, Long, Long, Saved> {
        private final Map<String, Long> counts = new TreeMap<>();
        private final boolean isFaulty;
        private long dueMicros = Long.MAX_VALUE;

        Counts(boolean isFaulty) {
            this.isFaulty = isFaulty;
        }

        private void enter(String place) {
            if (isFaulty) {
                reach(place);
            }
        }

        @Override
        public Long apply(ServiceCommand<Long> add) {
            assertThat(!isFaulty && Thread.currentThread().isInterrupted()).isFalse();
            enter("apply");
            dueMicros = add.stampMicros() + 1;
            return counts.merge(add.key(), add.command(), Long::sum);
        }

        @Override
        public Long query(String key, Long unused) {
            enter("query");
            return counts.getOrDefault(key, 0L);
        }

        @Override
        public long wakeAtMicros() {
            enter("wakeAtMicros");
            return dueMicros;
        }

        @Override
        public Collection<String> keysDue(long stampMicros) {
            enter("keysDue");
            return List.of();
        }

        @Override
        public void wake(long stampMicros) {
            dueMicros = Long.MAX_VALUE;
            enter("wake");
        }

        @Override
        public Saved save() {
            enter("save");
            return new Saved(counts);
        }

        @Override
        public Saved save(String key) {
            enter("save key");
            return new Saved(Map.of(key, counts.get(key)));
        }

        @Override
        public void load(Saved saved) {
            enter("load");
            counts.putAll(saved.counts());
        }

        @Override
        public Collection<String> keys() {
            enter("keys");
            return counts.keySet();
        }

        @Override
        public void add(Saved saved) {
            enter("add");
            counts.putAll(saved.counts());
        }

        @Override
        public void remove(String key) {
            if (counts.remove(key) != null) {
                enter("remove");
            }
        }
    }

    private record Factory(Services services) implements StateMachineFactory, ServiceHost {
        @Override
        public StateMachine open(GroupId group) {
            return services.open(group);
        }

        @Override
        public Map<String, Integer> versions() {
            return services.versions();
        }

        @Override
        public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
            reach("storedBytes");
            return List.of();
        }

        @Override
        public int versionOf(Bytes command) {
            reach("versionOf");
            return services.versionOf(command);
        }
    }

    private static final class Machine extends Registers implements Viewable<AutoCloseable> {
        @Override
        public AutoCloseable view() {
            reach("view");
            return () -> {};
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            reach("restore");
            super.restore(index, in);
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            reach("apply");
            return super.apply(commands);
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            reach("query");
            return Bytes.EMPTY;
        }

        @Override
        public long tickAtMicros() {
            reach("tickAtMicros");
            return Long.MAX_VALUE;
        }

        @Override
        public StateScan scan() {
            reach("scan");
            return null;
        }

        @Override
        public void flush() {
            reach("flush");
        }
    }

    @BeforeAll
    static void captureLog() {
        APPENDER.start();
        logger().addAppender(APPENDER);
        logger().setAdditive(false);
    }

    @AfterAll
    static void releaseLog() {
        logger().detachAppender(APPENDER);
        logger().setAdditive(true);
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger("dev.quorate");
    }

    private Quorate start(StateMachineFactory factory) throws IOException {
        var self =
                new Founders.Founder(
                        directory,
                        "",
                        "",
                        "",
                        Map.of("journal.segment", "16MiB", "apply.flush-every", "50ms"));
        Founders.prepare(new Founders.Plan(List.of(self), 4, 1, directory));
        return Quorate.startSingle(directory, factory);
    }

    /// What makes the node call each place.
    private Map<String, Runnable> places() {
        Map<String, Runnable> places = new LinkedHashMap<>();
        ServiceClient<Long, Long, Long> faulty = node.service(FAULTY);
        Runnable write = () -> faulty.write(KEY, 1L);
        Stream.of(
                        "apply",
                        "wakeAtMicros",
                        "wake",
                        "keysDue",
                        "encode answer",
                        "digest answer",
                        "versionOf")
                .forEach(place -> places.put(place, write));
        Stream.of("query", "decode query")
                .forEach(place -> places.put(place, () -> faulty.read(KEY, 0L)));
        Stream.of("save key", "add", "remove", "keys", "transaction")
                .forEach(place ->
                        places.put(
                                place,
                                () ->
                                        node.transact(
                                                List.of(KEY),
                                                tx ->
                                                        tx.write(
                                                                FAULTY,
                                                                KEY,
                                                                reach("transaction")))));
        Stream.of("gather", "combine")
                .forEach(place -> places.put(place, () -> node.queries().gather(GATHER, 0L)));
        places.put("snapshot", () -> node.snapshot(_ -> reach("snapshot")));
        places.put(
                "watch", () -> awaitEnd(faulty.watch(KEY, 0, _ -> reach("watch")).ended(), write));
        places.put(
                "setting",
                () ->
                        awaitEnd(
                                node.settings().listen("x", (_, _) -> reach("setting")).ended(),
                                () -> node.settings().set("x", "1")));
        places.put(
                "election",
                () ->
                        awaitEnd(
                                node.coordination()
                                        .leader("e")
                                        .listen((_, _) -> reach("election"))
                                        .ended(),
                                () -> node.coordination().campaign("e", "me")));
        places.put(
                "applier",
                () ->
                        awaitEnd(
                                node.catalog()
                                        .register(
                                                entries ->
                                                        reach("applier")
                                                                * entries.getLast().index(),
                                                0)
                                        .ended(),
                                () -> node.catalog().propose(new byte[1])));
        places.put(
                "durations",
                () -> {
                    node.onDuration(NodeDurations.Operation.FSYNC, _ -> reach("durations"));
                    write.run();
                });
        Bytes command = new ServiceRequest("faulty", KEY, Formats.LONG.encode(1L)).encode();
        places.put(
                "times",
                () ->
                        node.shards()
                                .submit(VSHARD, command, LIMIT, Reach.FORWARD, _ -> reach("times"))
                                .join());
        places.put(
                "executor",
                () ->
                        node.completingOn(
                                        task -> {
                                            reach("executor");
                                            task.run();
                                        })
                                .shards()
                                .submit(VSHARD, command, LIMIT, Reach.FORWARD)
                                .join());
        // a state is saved after a MiB of entries
        Stream.of("save", "load")
                .forEach(place ->
                        places.put(
                                place,
                                () -> {
                                    for (int i = 0; i < 1_000 && ARMED.get() != null; i++) {
                                        faulty.write("{k}" + "x".repeat(40_000), 1L);
                                    }
                                }));
        return places;
    }

    private static void awaitEnd(CompletableFuture<Void> ended, Runnable event) {
        event.run();
        await().atMost(LIMIT).until(ended::isCompletedExceptionally);
    }

    @ParameterizedTest
    @EnumSource
    void theOtherServicesContinue(Fault fault) throws IOException {
        Armed atStart = new Armed("storedBytes", fault);
        ARMED.set(atStart);
        try (Quorate started = start(new Factory(Services.of(FAULTY, OTHER)))) {
            node = started;
            awaitReport(atStart, List.of());
            node.queries().register(GATHER);
            long count = node.service(OTHER).write(KEY, 0L);
            for (var place : places().entrySet()) {
                requireReport(new Armed(place.getKey(), fault), place.getValue());
                assertThat(node.service(OTHER).write(KEY, 1L))
                        .as(place.getKey())
                        .isEqualTo(++count);
            }
            assertThat(node.internal().health().problems(Duration.ZERO).problems())
                    .extracting(Problem::kind)
                    .contains(Problem.Kind.APPLICATION_FAILED)
                    .doesNotContain(Problem.Kind.REPLICA_STOPPED);
            ARMED.set(new Armed("apply", fault));
            if (fault == Fault.INTERRUPT) {
                assertThat(node.service(FAULTY).write("new", 1L)).isOne();
            } else {
                assertThatThrownBy(() -> node.service(FAULTY).write(KEY, 1L))
                        .isInstanceOf(ServiceFailedException.class);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMachineOnBytesStopsAtMostItsOwnReplica(Fault fault) throws IOException {
        try (Quorate started = start(_ -> new Machine())) {
            node = started;
            requireReport(
                    new Armed("query", fault),
                    () ->
                            node.shards()
                                    .read(new byte[1], new byte[1], ReadLevel.LINEARIZABLE)
                                    .join());
            node.queries().register(VIEWING);
            requireReport(new Armed("view", fault), () -> node.queries().gather(VIEWING, 0L));
            int group = 0;
            for (String place : List.of("apply", "tickAtMicros")) {
                int next = ++group;
                requireReport(
                        new Armed(place, fault),
                        () -> {
                            var _ = set(next);
                        });
            }
            requireReport(
                    new Armed("scan", fault), () -> node.checks().request(List.of(new GroupId(4))));
            assertThat(set(4).join()).isInstanceOf(Outcome.Applied.class);
            // either of the two remaining groups may be flushed first
            requireReport(
                    new Armed("flush", fault),
                    () -> {
                        var _ = set(3);
                    });
            assertThat(Stream.of(set(3), set(4)).map(CompletableFuture::join))
                    .hasAtLeastOneElementOfType(Outcome.Applied.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFailedRestoreEndsAtMostTheStartOfASingleNode(Fault fault) throws IOException {
        try (Quorate started = start(_ -> new Machine())) {
            // a state is saved after a MiB of entries
            Bytes large = Bytes.utf8("a=" + "x".repeat(200_000));
            await().atMost(LIMIT)
                    .until(() -> {
                        var _ =
                                started.group(new GroupId(1))
                                        .submit(large, LIMIT, Reach.FORWARD)
                                        .join();
                        try (Stream<Path> files = Files.walk(directory.resolve("states"))) {
                            return files.anyMatch(file -> file.toString().endsWith(".state"));
                        }
                    });
        }
        Armed armed = new Armed("restore", fault);
        ARMED.set(armed);
        if (fault != Fault.INTERRUPT) {
            assertThatThrownBy(() -> Quorate.startSingle(directory, _ -> new Machine()))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining(armed.toString());
        }
        try (Quorate started = Quorate.startSingle(directory, _ -> new Machine())) {
            node = started;
            if (fault == Fault.INTERRUPT) {
                awaitReport(armed, List.of());
            }
            assertThat(set(1).join()).isInstanceOf(Outcome.Applied.class);
        }
    }

    private CompletableFuture<Outcome> set(int group) {
        return node.group(new GroupId(group))
                .submit(Bytes.utf8("a=1"), Duration.ofSeconds(2), Reach.FORWARD);
    }

    private void requireReport(Armed armed, Runnable trigger) {
        List<String> before = problems();
        ARMED.set(armed);
        Throwable thrown = catchThrowable(trigger::run);
        if (armed.fault() == Fault.INTERRUPT) {
            assertThat(thrown).as("%s", armed).isNull();
        } else if (thrown != null) {
            assertThat(thrown).hasStackTraceContaining(armed.toString());
        }
        awaitReport(armed, before);
    }

    private void awaitReport(Armed armed, List<String> before) {
        String text = armed.fault() == Fault.INTERRUPT ? "thread interrupted" : armed.toString();
        await(armed.toString())
                .pollInterval(Duration.ofMillis(10))
                .atMost(LIMIT)
                .untilAsserted(() -> {
                    assertThat(ARMED.get()).isNull();
                    assertThat(problems())
                            .anyMatch(line -> line.contains(text) && !before.contains(line));
                    assertThat(LOG.stream().anyMatch(line -> line.contains(text)))
                            .as("logged")
                            .isTrue();
                });
    }

    private List<String> problems() {
        return node.internal().health().problems(Duration.ZERO).problems().stream()
                .map(Problem::sentence)
                .toList();
    }

    @Test
    void closeWaitsForRunningCallbacksWithoutInterruptingThem() throws InterruptedException {
        node = Quorate.startSingle(directory, Services.of(OTHER));
        Thread closer = Thread.ofPlatform().unstarted(node::close);
        CountDownLatch entered = new CountDownLatch(4);
        AtomicInteger unharmed = new AtomicInteger();
        Function<CompletableFuture<?>, Long> callback =
                release -> {
                    entered.countDown();
                    release.join();
                    await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);
                    return (long)
                            unharmed.addAndGet(Thread.currentThread().isInterrupted() ? 0 : 1);
                };
        Subscription idle = node.settings().listen("y", (_, _) -> {});
        node.catalog().register(_ -> callback.apply(idle.ended()), 0);
        node.settings()
                .listen(
                        "x",
                        (_, _) -> {
                            var _ = callback.apply(idle.ended());
                        });
        Watch watch =
                node.service(OTHER)
                        .watch(
                                KEY,
                                0,
                                _ -> {
                                    var _ = callback.apply(idle.ended());
                                });
        var _ =
                node.transactionClient()
                        .withDeadline(LIMIT)
                        .transactAsync(List.of("t"), _ -> callback.apply(node.ended()));
        node.catalog().propose(new byte[1]);
        node.settings().set("x", "1");
        node.service(OTHER).write(KEY, 1L);
        entered.await();

        closer.start();
        closer.join();

        assertThat(unharmed).hasValue(4);
        assertThat(watch.ended())
                .failsWithin(LIMIT)
                .withThrowableThat()
                .withCauseInstanceOf(RejectedException.class);
    }
}

package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.NotYet;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.client.ConnectionState;
import dev.quorate.client.QuorateClient;
import dev.quorate.client.RemoteLock;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.QueuedClaim;
import dev.quorate.lock.FencedLock;
import dev.quorate.lock.Locks;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.CallFailure;
import dev.quorate.message.FailedWriteException;
import dev.quorate.message.NotAppliedException;
import dev.quorate.message.Read;
import dev.quorate.message.Recipient;
import dev.quorate.message.Refusal;
import dev.quorate.message.UnknownOutcomeException;
import dev.quorate.message.Write;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.node.Json;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.node.Shards;
import dev.quorate.node.Transaction;
import dev.quorate.node.TransactionClient;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import dev.quorate.types.RequestId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

/// What a node and a client both promise, checked with the same calls.
///
/// Rule C10: otherwise two leaders' tasks would run together after every deployment.
class CallContractTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Entity<Long> PURSE =
            Entity.of("purse", 0L)
                    .onWrite(
                            Fill.class,
                            (purse, fill) -> {
                                if (Math.addExact(purse.get(), fill.coins()) < 0) {
                                    throw new Refusal("empty");
                                }
                                return purse.set(purse.get() + fill.coins());
                            })
                    .onWrite(SlowFill.class, (purse, _) -> purse.set(slowly(purse.get() + 1)))
                    .onRead(SlowCount.class, (purse, _) -> slowly(purse.get()))
                    .onRead(
                            AwaitCoins.class,
                            (purse, _) -> {
                                if (purse.get() == 0) {
                                    throw new NotYet();
                                }
                                return purse.get();
                            })
                    .onRead(Show.class, (_, show) -> List.of(show.coin()));
    private static final Service<Fill, Void, Long> TILL = Json.service("till", Till::new);
    private static final Procedures PROCEDURES =
            Procedures.of()
                    .transaction(Move.class, move -> List.of(move.from()), CallContractTest::move);

    @TempDir static Path directory;
    private static Served entities;
    private static Served services;

    record Fill(long coins) implements Write<Long> {}

    /// An enum whose constants have bodies is sealed.
    enum Coin {
        GOLD {
            @Override
            public String toString() {
                return "gold";
            }
        }
    }

    record Show(Coin coin) implements Read<List<Coin>> {}

    record SlowFill() implements Write<Long> {}

    record SlowCount() implements Read<Long> {}

    record AwaitCoins() implements Read<Long> {}

    record Unhandled() implements Write<Long> {}

    record Move(String from, String to, long coins) implements Write<Long> {}

    /// It fails after it has taken 13.
    static final class Till implements ServiceState<Fill, Void, Long, Map<String, Long>> {
        private final Map<String, Long> coins = new TreeMap<>();

        @Override
        public Long apply(ServiceCommand<Fill> fill) {
            if (fill.command().coins() < 0) {
                throw new CommandRefused("negative");
            }
            long sum = coins.merge(fill.key(), fill.command().coins(), Long::sum);
            if (fill.command().coins() == 13) {
                throw new IllegalStateException("a bug");
            }
            return sum;
        }

        @Override
        public Long query(String key, Void query) {
            return coins.getOrDefault(key, 0L);
        }

        @Override
        public Map<String, Long> save() {
            return coins;
        }

        @Override
        public void load(Map<String, Long> saved) {
            coins.putAll(saved);
        }
    }

    private record Served(Quorate node, KvServer listener, QuorateClient client)
            implements AutoCloseable {
        static Served start(String name, StateMachineFactory machines) throws IOException {
            Quorate node =
                    Quorate.builder(directory.resolve(name))
                            .setting("cluster.groups", "4")
                            .machines(machines)
                            .start();
            node.register(PROCEDURES);
            KvServer listener = KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0));
            return new Served(node, listener, connect(listener));
        }

        @Override
        public void close() {
            client.close();
            listener.close();
            node.close();
        }
    }

    private static QuorateClient connect(KvServer listener) {
        return QuorateClient.builder("127.0.0.1:" + listener.address().getPort())
                .deadline(LIMIT)
                .connect();
    }

    /// Takes longer than a client waits for its first node.
    private static long slowly(long result) {
        return new CompletableFuture<Long>().completeOnTimeout(result, 3, TimeUnit.SECONDS).join();
    }

    private static long move(Transaction tx, Move move) {
        tx.ask(PURSE, move.from(), new Fill(-move.coins()));
        return tx.ask(PURSE, move.to(), new Fill(move.coins()));
    }

    enum Caller {
        NODE,
        CLIENT;

        Recipient purse(String key) {
            return this == NODE
                    ? entities.node.entity(PURSE, name() + key).withDeadline(LIMIT)
                    : entities.client.entity("purse", name() + key);
        }

        long move(String idempotencyKey, long coins) {
            Move move = new Move(name() + "from", name() + "to", coins);
            return this == NODE
                    ? entities.node
                            .transactionClient()
                            .withDeadline(LIMIT)
                            .transactOnce(
                                    idempotencyKey,
                                    List.of(move.from()),
                                    Long.class,
                                    tx -> CallContractTest.move(tx, move))
                    : entities.client.once(idempotencyKey).call(move);
        }

        long fillTill(String key, String idempotencyKey, long coins) {
            return this == NODE
                    ? services.node
                            .service(TILL)
                            .withDeadline(LIMIT)
                            .once(idempotencyKey)
                            .write(key, new Fill(coins))
                    : services.client
                            .service("till", Long.class)
                            .once(idempotencyKey)
                            .write(key, new Fill(coins));
        }

        Locks locks() {
            return this == NODE ? entities.node.coordination() : entities.client;
        }
    }

    @BeforeAll
    static void start() throws IOException {
        entities = Served.start("entities", Entities.of(PURSE));
        services = Served.start("services", Services.of(TILL));
    }

    @AfterAll
    static void stop() {
        entities.close();
        services.close();
    }

    private static void assertFails(Runnable call, boolean mayBeApplied, CallFailure.Retry retry) {
        assertThat(catchThrowable(call::run))
                .isInstanceOfSatisfying(
                        CallFailure.class,
                        failure -> {
                            assertThat(failure.mayBeApplied())
                                    .as("%s may be applied", failure)
                                    .isEqualTo(mayBeApplied);
                            assertThat(failure.retry())
                                    .as("the retry of %s", failure)
                                    .isEqualTo(retry);
                        });
    }

    @ParameterizedTest
    @EnumSource
    void everyFailureSaysWhetherTheWriteMayBeAppliedAndWhetherToRetry(Caller caller) {
        Recipient purse = caller.purse("failing");
        purse.once("k").ask(new Fill(1));

        assertFails(() -> purse.ask(new Fill(-2)), false, CallFailure.Retry.NEVER);
        assertFails(() -> purse.ask(new Fill(Long.MAX_VALUE)), false, CallFailure.Retry.NEVER);
        assertFails(() -> purse.ask(new Unhandled()), false, CallFailure.Retry.NEVER);
        assertFails(() -> purse.once("k").ask(new Fill(2)), false, CallFailure.Retry.NEVER);
        assertFails(() -> caller.fillTill(caller + "a", "k1", -1), false, CallFailure.Retry.NEVER);
        assertThat(purse.ask(new Fill(0))).isEqualTo(1);

        assertFails(() -> caller.fillTill(caller + "a", "k2", 13), true, CallFailure.Retry.NEVER);
        assertThatThrownBy(() -> caller.fillTill(caller + "a", "k2", 13))
                .isInstanceOf(FailedWriteException.class);
        assertThat(caller.fillTill(caller + "a", "k3", 0)).isEqualTo(13);

        Thread.currentThread().interrupt();
        Throwable interrupted = catchThrowable(() -> purse.ask(new Fill(1)));
        assertThat(Thread.interrupted()).isTrue();
        if (interrupted != null) {
            assertFails(
                    () -> {
                        throw (RuntimeException) interrupted;
                    },
                    true,
                    CallFailure.Retry.WITH_SAME_KEY);
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfWriteIsAppliedOncePerIdempotencyKey(Caller caller) {
        caller.purse("from").ask(new Fill(10));
        for (int call = 0; call < 2; call++) {
            assertThat(caller.purse("once").once("k").ask(new Fill(1))).isEqualTo(1);
            assertThat(caller.move(caller + "1", 4)).isEqualTo(4);
            assertThatThrownBy(() -> caller.move(caller + "2", 7)).isInstanceOf(Refusal.class);
            assertThat(caller.fillTill("shared", "k", 5)).as("by both callers").isEqualTo(5);
            caller.purse("from").ask(new Fill(10));
        }

        assertThat(caller.purse("to").ask(new Fill(0))).isEqualTo(4);
    }

    private static void assertReused(Runnable call) {
        assertFails(call, false, CallFailure.Retry.NEVER);
        assertThatThrownBy(call::run).hasMessageContaining("idempotency key was used for another");
    }

    @ParameterizedTest
    @EnumSource
    void aServiceRefusesAnotherCommandUnderAnIdempotencyKey(Caller caller) {
        assertThat(caller.fillTill("reused", "k", 5)).as("by both callers").isEqualTo(5);

        assertReused(() -> caller.fillTill("reused", "k", 500));
        assertThat(caller.fillTill("reused", caller.name(), 0)).isEqualTo(5);
    }

    @Test
    void aRequestIdBelongsToOneMessage() {
        RequestId id = Shards.newRequestId();
        for (int call = 0; call < 2; call++) {
            assertThat(entities.node.entity(PURSE, "id").once(id).ask(new Fill(1))).isEqualTo(1);
            assertThat(services.node.service(TILL).writeOnce(id, "id", new Fill(1))).isEqualTo(1);
        }

        assertReused(() -> entities.node.entity(PURSE, "id").once(id).ask(new Fill(2)));
        assertReused(() -> services.node.service(TILL).writeOnce(id, "id", new Fill(2)));
        assertThat(entities.node.entity(PURSE, "id").ask(new Fill(0))).isEqualTo(1);
    }

    @Test
    void aTransactionOfANodeRefusesOtherKeysOrAnotherRequest() {
        TransactionClient client = entities.node.transactionClient().withDeadline(LIMIT);
        Function<Transaction, Long> fill = tx -> tx.ask(PURSE, "tx", new Fill(1));
        RequestId id = Shards.newRequestId();
        for (List<String> keys : List.of(List.of("tx", "p", "q"), List.of("tx", "q", "p"))) {
            assertThat(client.transactOnce("by keys", keys, Long.class, fill)).isEqualTo(1);
            assertThat(client.transactOnce("by request", new Fill(1), keys, Long.class, fill))
                    .isEqualTo(2);
            assertThat(client.transactOnce(id, keys, Long.class, fill)).isEqualTo(3);
        }

        assertReused(() -> client.transactOnce("by keys", List.of("tx"), Long.class, fill));
        assertReused(() ->
                client.transactOnce("by request", new Fill(2), List.of("tx"), Long.class, fill));
        assertReused(() -> client.transactOnce(id, List.of("tx"), Long.class, fill));
    }

    @Test
    void aCallerChoosesHowLongAnIdempotencyKeyLasts() {
        Duration second = Duration.ofSeconds(1);
        QuorateClient client = entities.client;
        List<Callable<Object>> calls =
                List.of(
                        () -> client.entity("purse", "brief").once("k", second).ask(new Fill(1)),
                        () ->
                                client.once("brief", second)
                                        .call(new Move("brief-from", "brief-to", 1)),
                        () ->
                                client.batch()
                                        .once("brief", second)
                                        .ask("purse", "brief-batch", new Fill(1))
                                        .commit()
                                        .toString(),
                        () ->
                                entities.node
                                        .transactionClient()
                                        .keepingResults(second)
                                        .transactOnce(
                                                "brief",
                                                List.of("brief-tx"),
                                                Long.class,
                                                tx -> tx.ask(PURSE, "brief-tx", new Fill(1))));
        client.entity("purse", "brief-from").ask(new Fill(2));
        List<Object> first = calls.stream().map(call -> await().until(call, _ -> true)).toList();

        for (int i = 0; i < calls.size(); i++) {
            Object kept = first.get(i);
            await().atMost(LIMIT).until(calls.get(i), later -> !later.equals(kept));
        }
        assertThatThrownBy(() ->
                        services.node
                                .transactionClient()
                                .keepingResults(Duration.ofDays(7))
                                .transactOnce("long", List.of("a"), Long.class, _ -> 0L))
                .hasMessageContaining("half an hour");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aHandlerMayUseItsCallersWholeDeadline(Caller caller) {
        assertThat(caller.purse("slow").ask(new SlowFill())).isEqualTo(1);
        assertThat(caller.purse("slow").ask(new SlowCount())).isEqualTo(1);
    }

    @Test
    @Tag("full")
    void aSlowBodyRunsOnce() {
        AtomicInteger runs = new AtomicInteger();
        entities.node.register(
                PROCEDURES.transaction(
                        SlowFill.class,
                        _ -> List.of("slow a", "slow b"),
                        (_, _) -> slowly(runs.incrementAndGet())));

        assertThat(entities.client.call(new SlowFill())).isEqualTo(1);
    }

    @Test
    @Tag("full")
    void proceduresThatComputeOnAllCpusStopNoOtherCallOrLock() throws InterruptedException {
        int cpus = Runtime.getRuntime().availableProcessors();
        CountDownLatch running = new CountDownLatch(2 * cpus);
        AtomicBoolean ends = new AtomicBoolean();
        LongSupplier loop =
                () -> {
                    running.countDown();
                    while (!ends.get()) {
                        Thread.onSpinWait();
                    }
                    return 0;
                };
        entities.node.register(
                PROCEDURES
                        .transaction(
                                Fill.class,
                                fill -> List.of("busy a" + fill.coins(), "busy b" + fill.coins()),
                                (_, _) -> loop.getAsLong())
                        .query(SlowCount.class, (_, _) -> loop.getAsLong()));
        List<CompletableFuture<Long>> busy = new ArrayList<>();
        try {
            for (int i = 0; i < cpus; i++) {
                busy.add(entities.client.callAsync(new Fill(i)));
                busy.add(entities.client.callAsync(new SlowCount()));
            }
            assertThat(running.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            assertThat(entities.client.call(new Move("idle a", "idle b", 0))).isZero();
            entities.client.lock("beside busy loops").close();
        } finally {
            ends.set(true);
        }
        busy.forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @EnumSource
    void anEnumWithBodiesTravelsBothWays(Caller caller) {
        assertThat(caller.purse("shown").ask(new Show(Coin.GOLD))).containsExactly(Coin.GOLD);
    }

    @Test
    void theKeyOfABatchOrAProcedureFitsOneMessage() {
        LongFunction<List<Object>> batch =
                coins ->
                        entities.client
                                .batch()
                                .once("b")
                                .ask("purse", "x", new Fill(coins))
                                .ask("purse", "y", new Fill(1))
                                .commit();

        assertThat(batch.apply(2)).isEqualTo(batch.apply(2)).containsExactly(2L, 1L);
        assertThatThrownBy(() -> entities.client.once("").call(new Move("x", "y", 1)))
                .hasMessageContaining("must not be empty");
        assertThatThrownBy(() -> batch.apply(3)).hasMessageContaining("KEY_REUSED");
        assertThat(entities.client.once("b").call(new Move("x", "y", 1))).isEqualTo(2);
        assertThatThrownBy(() -> entities.client.once("b").call(new Move("y", "x", 1)))
                .hasMessageContaining("KEY_REUSED");
    }

    @ParameterizedTest
    @EnumSource
    void aFreeLockGoesToOneOfThoseWhoTry(Caller caller) throws Exception {
        Callable<Optional<? extends FencedLock>> attempt =
                () -> {
                    while (true) {
                        try {
                            return caller.locks().tryLock("tried", Duration.ZERO);
                        } catch (NotAppliedException | UnknownOutcomeException slow) {
                            // a busy machine may exceed the two seconds of a try
                        }
                    }
                };
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<FencedLock> held = new ArrayList<>();
            for (Future<Optional<? extends FencedLock>> one :
                    threads.invokeAll(Collections.nCopies(8, attempt))) {
                one.get().ifPresent(held::add);
            }

            assertThat(held).hasSizeLessThan(2);
            assertThat(
                            QueuedClaim.queue(
                                    entities.node.metadata().view().registry(), "lock", "tried"))
                    .hasSameSizeAs(held);
            held.forEach(FencedLock::close);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anInterruptLeavesNoTimedLockBehind(Caller caller) {
        TimedLock held =
                caller.locks().tryLockFor(caller + "held", Duration.ofHours(1)).orElseThrow();

        Thread.currentThread().interrupt();
        assertThat(held.keepFor(Duration.ZERO)).isTrue();
        try {
            caller.locks()
                    .tryLockFor(caller + "asked", Duration.ofHours(1))
                    .orElseThrow()
                    .keepFor(Duration.ZERO);
        } catch (NotAppliedException | UnknownOutcomeException interrupted) {
            // it has no handle
        }

        assertThat(Thread.interrupted()).isTrue();
        await().atMost(LIMIT)
                .until(() -> caller.locks().tryLockFor(caller + "asked", LIMIT).isPresent());
    }

    @ParameterizedTest
    @EnumSource
    void anOrderlyEndStopsTheHoldersAndWaitsForThemBeforeItReleases(Caller caller)
            throws Exception {
        Quorate node = caller == Caller.NODE ? services.node : entities.node;
        QuorateClient own = connect(entities.listener);
        Locks locks = caller == Caller.NODE ? node.coordination() : own;
        IntSupplier claims =
                () ->
                        Stream.of("lock", "election")
                                .mapToInt(kind ->
                                        QueuedClaim.queue(
                                                        node.metadata().view().registry(),
                                                        kind,
                                                        "ending")
                                                .size())
                                .sum();
        CountDownLatch working = new CountDownLatch(2);
        CountDownLatch stopping = new CountDownLatch(2);
        CompletableFuture<Void> mayStop = new CompletableFuture<>();
        locks.whileLeader(
                "ending",
                LIMIT,
                _ -> {
                    working.countDown();
                    assertThatThrownBy(new CountDownLatch(1)::await)
                            .isInstanceOf(InterruptedException.class);
                    stopping.countDown();
                    mayStop.join();
                });
        Thread closing =
                Thread.ofPlatform()
                        .start(() -> {
                            try {
                                // the thread that closes has taken the lock, and passed it on
                                FencedLock lock = locks.lock("ending");
                                Thread.ofPlatform()
                                        .start(() -> {
                                            try (lock) {
                                                CompletableFuture<Void> lost = lock.lost();
                                                working.countDown();
                                                lost.join();
                                                stopping.countDown();
                                                mayStop.join();
                                            }
                                        });
                                working.await();
                            } catch (InterruptedException unexpected) {
                                throw new AssertionError(unexpected);
                            }
                            Runnable end =
                                    caller == Caller.NODE ? node.coordination()::close : own::close;
                            end.run();
                        });
        stopping.await();
        // two entries in group 0, which a release would have preceded
        node.settings().set("ending", "1" + caller);
        node.settings().set("ending", "2" + caller);
        assertThat(claims.getAsInt()).isEqualTo(2);
        mayStop.complete(null);

        assertThat(closing.join(LIMIT)).isTrue();
        await().atMost(LIMIT).until(() -> claims.getAsInt() == 0);
        own.close();
    }

    @Test
    void aClientSharesSettingsWithNodesAndFollowsThemAndMembers() {
        QuorateClient client = entities.client;
        try (var settings = client.settings().follow("shop.", _ -> {});
                var instances = client.followInstances("web", _ -> {});
                var leader = client.followLeader("boss", _ -> {});
                var state = client.followConnection(_ -> {});
                var _ = client.keepAnnounced("web", "a:1");
                var _ = entities.node.coordination().campaign("boss", "node")) {
            entities.node.settings().set("shop.limit", "1");
            assertThat(client.settings().replace("shop.limit", "0", "2")).isFalse();
            assertThat(client.settings().replace("shop.limit", "1", "2")).isTrue();
            client.settings().set("other", "x");
            // as a restore writes it
            entities.node
                    .group(GroupId.METADATA)
                    .submit(
                            MetadataCodec.encode(
                                    new MetadataEntry.SetClusterSetting("restored", "first")),
                            Duration.ofSeconds(30),
                            Reach.FORWARD)
                    .join();
            try (Jedis raw =
                    new Jedis("127.0.0.1", entities.listener.address().getPort(), 60_000)) {
                assertThat(
                                raw.sendCommand(
                                        () -> "Q.PUTSETTING".getBytes(StandardCharsets.UTF_8),
                                        "restored",
                                        "other",
                                        "0",
                                        "writer"))
                        .as("it is not absent")
                        .isEqualTo(0L);
            }
            assertThat(client.settings().replace("restored", "first", "second")).isTrue();

            assertThat(entities.node.settings().get("shop.limit")).isEqualTo("2");
            assertThatThrownBy(() -> client.settings().get("redis.user.default"))
                    .hasMessageContaining("belong to Quorate");
            assertThat(state.now()).isEqualTo(ConnectionState.CONNECTED);
            await().atMost(LIMIT)
                    .untilAsserted(() -> {
                        assertThat(settings.now()).isEqualTo(Map.of("shop.limit", "2"));
                        assertThat(instances.now())
                                .extracting(QuorateClient.Member::value)
                                .containsExactly("a:1");
                        assertThat(leader.now().map(QuorateClient.Member::value)).contains("node");
                    });
        }
        long first = client.next("dropped");
        client.dropSequence("dropped");
        assertThat(client.next("dropped")).isGreaterThan(first);
    }

    @Test
    void settingsFollowTheRightsOfTheUser() {
        int port = entities.listener.address().getPort();
        try (Jedis admin = new Jedis("127.0.0.1", port, 60_000)) {
            admin.aclSetUser(
                    "shop", "on", ">secret", "+@quorate", "~setting/own.*", "%R~setting/read.*");
        }
        List.of("own.a", "read.a", "hidden.a")
                .forEach(name -> entities.node.settings().set(name, "1"));

        try (QuorateClient shop =
                        QuorateClient.builder("127.0.0.1:" + port)
                                .user("shop", "secret")
                                .deadline(LIMIT)
                                .connect();
                var all = shop.settings().follow("", _ -> {})) {
            assertThat(all.now()).containsOnlyKeys("own.a", "read.a");
            shop.settings().set("own.a", "2");
            assertThatThrownBy(() -> shop.settings().set("read.a", "2"))
                    .hasMessageStartingWith("NOPERM");
            assertThatThrownBy(() -> shop.settings().get("hidden.a"))
                    .hasMessageStartingWith("NOPERM");
        }
    }

    /// They are more than the calls that a client has in flight.
    @Test
    void waitingReadsTakeNoRoomFromWrites() {
        Recipient purse = Caller.CLIENT.purse("awaited");
        List<CompletableFuture<Long>> reads =
                Stream.generate(() -> purse.askAsync(new AwaitCoins())).limit(2_100).toList();

        assertThat(purse.ask(new Fill(1))).isOne();
        assertThat(reads).map(CompletableFuture::join).containsOnly(1L);
    }

    @Test
    void aLockThatOnlySkippedStagesWouldGetIsReleased() throws InterruptedException {
        QuorateClient client = entities.client;
        CompletableFuture<RemoteLock> waiting;
        try (var _ = client.lock("chained")) {
            waiting = client.lockAsync("chained");
            waiting.thenAccept(RemoteLock::close).cancel(false);
        }

        await().atMost(LIMIT).until(waiting::isDone);
        client.tryLock("chained", LIMIT).orElseThrow().close();
    }

    @Test
    void anElectionWithAnImpossibleNameIsRefusedAtOnce() {
        assertThat(Locks.NAME_LENGTH_MAX).isEqualTo(RegistryKey.TEXT_LENGTH_MAX);
        for (String name : List.of("x".repeat(Locks.NAME_LENGTH_MAX + 1), "half \ud83d")) {
            assertThatThrownBy(() -> entities.client.whileLeader(name, Duration.ZERO, _ -> {}))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void aCallbackThatBlocksDelaysNoOtherAndASecondCloseWaitsForIt() throws InterruptedException {
        QuorateClient own = connect(entities.listener);
        RemoteLock lock = own.lock("two callbacks");
        CompletableFuture<Void> mayReturn = new CompletableFuture<>();
        var _ = lock.lost().thenRun(mayReturn::join);
        CompletableFuture<Void> second = lock.lost().thenRun(() -> {});

        Thread first = Thread.ofPlatform().start(own::close);
        assertThat(second).succeedsWithin(LIMIT);
        Thread again = Thread.ofPlatform().start(own::close);
        await().atMost(LIMIT).until(() -> again.getState() == Thread.State.WAITING);
        mayReturn.complete(null);
        lock.close();

        assertThat(first.join(LIMIT) && again.join(LIMIT)).isTrue();
    }
}

package dev.quorate.internal.node.call.body;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.NotYet;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.node.call.view.SnapshotPace;
import dev.quorate.internal.node.call.view.SnapshotQueue;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.ServiceClient;
import dev.quorate.node.Shards;
import dev.quorate.node.Transaction;
import dev.quorate.node.TransactionClient;
import dev.quorate.node.UnknownException;
import dev.quorate.node.Watch;
import dev.quorate.service.Codec;
import dev.quorate.service.CommandRefused;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions and snapshots of services, on the four groups of one node.
class TransactionCallsTest {
    private static final Service<Long, Long, Long> TILL = Json.service("till", SharedTill::new);
    private static final Service<Long, Long, Long> PLAIN = Json.service("plain", Till::new);
    private static final long UNLOADABLE = 1L << 40;

    @TempDir static Path directory;
    private static Quorate node;
    private static TransactionClient client;

    private static class Till implements MovableState<Long, Long, Long, Map<String, Long>> {
        private final Map<String, Long> money = new TreeMap<>();

        @Override
        public Long apply(ServiceCommand<Long> add) {
            if (money.getOrDefault(add.key(), 0L) + add.command() < 0) {
                throw new CommandRefused("too little");
            }
            return money.merge(add.key(), add.command(), Long::sum);
        }

        @Override
        public Long query(String key, Long atLeast) {
            if (money.getOrDefault(key, 0L) < atLeast) {
                throw new NotYet();
            }
            return money.getOrDefault(key, 0L);
        }

        @Override
        public Map<String, Long> save() {
            return money;
        }

        @Override
        public Map<String, Long> save(String key) {
            return Map.of(key, money.get(key));
        }

        @Override
        public void load(Map<String, Long> saved) {
            add(saved);
        }

        @Override
        public Collection<String> keys() {
            return money.keySet();
        }

        @Override
        public void add(Map<String, Long> saved) {
            saved.forEach((key, value) -> money.put(key, (long) Math.toIntExact(value)));
        }

        @Override
        public void remove(String key) {
            money.remove(key);
        }
    }

    private static final class SharedTill extends Till
            implements TransactionalState<Long, Long, Long, Map<String, Long>> {}

    @BeforeAll
    static void start() {
        node = Quorate.startSingle(directory, Services.of(TILL, PLAIN));
        client = node.transactionClient().withDeadline(Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static long read(String key) {
        return node.service(TILL).read(key, 0L);
    }

    private static Function<Transaction, Long> adding(String first, String second, long amount) {
        return tx -> {
            tx.write(TILL, first, 1L);
            return tx.write(TILL, second, amount);
        };
    }

    @ParameterizedTest
    @ValueSource(longs = {-1_000, UNLOADABLE})
    void aFailingBodyIsUndoneAloneInItsBatch(long bad) {
        String a = "a" + bad;
        String b = "b" + bad;
        List<CompletableFuture<Long>> calls =
                IntStream.range(0, 30)
                        .mapToObj(i ->
                                client.transactAsync(
                                                List.of(a, b), adding(a, b, i % 3 == 1 ? bad : 1))
                                        .exceptionally(_ -> 0L))
                        .toList();

        assertThat(calls)
                .map(CompletableFuture::join)
                .filteredOn(result -> result > 0)
                .hasSize(20)
                .doesNotHaveDuplicates();
        assertThat(List.of(read(a), read(b))).containsOnly(20L);
    }

    @Test
    void resultsAndRefusalsAreKept() {
        RequestId refused = Shards.newRequestId();
        RequestId paid = Shards.newRequestId();
        RequestId silent = Shards.newRequestId();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() ->
                            node.transactOnce(
                                    refused, List.of("c"), Long.class, adding("c", "d", -5)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessage("too little");
            assertThat(node.transactOnce(paid, List.of("c"), Long.class, adding("c", "d", 5)))
                    .isEqualTo(5);
            node.transactOnce(
                    silent,
                    List.of("d"),
                    Void.class,
                    tx -> {
                        tx.write(TILL, "d", 1L);
                        return null;
                    });
        }
        assertThat(List.of(read("c"), read("d"))).containsExactly(1L, 6L);
        assertThatThrownBy(() ->
                        client.withDeadline(Duration.ZERO)
                                .transactOnce(paid, List.of("c"), Long.class, adding("c", "d", 5)))
                .isInstanceOf(UnknownException.class);
    }

    @Test
    void misuseIsNamedAndWritesNothing() {
        Map<String, Function<Transaction, Object>> misuses =
                Map.of(
                        "must implement TransactionalState", tx -> tx.write(PLAIN, "e", 1L),
                        "cannot be nested", _ -> node.transact(List.of("e"), _ -> 1),
                        "threw NotYet", tx -> tx.read(TILL, "e", 5L),
                        "hosts services", tx -> tx.query("e", new byte[1]),
                        "only the thread of its body",
                                tx ->
                                        CompletableFuture.supplyAsync(
                                                        () -> tx.read(TILL, "e", 0L),
                                                        Thread::startVirtualThread)
                                                .join());
        misuses.forEach((message, misuse) ->
                assertThatThrownBy(() ->
                                client.transact(
                                        List.of("e"),
                                        tx -> {
                                            tx.write(TILL, "e", 1L);
                                            return misuse.apply(tx);
                                        }))
                        .hasMessageContaining(message));
        assertThatThrownBy(() -> client.transact(List.of(), _ -> 1))
                .hasMessageContaining("at least one key");
        assertThatThrownBy(() -> client.transact(List.of("e"), tx -> tx).write(TILL, "e", 1L))
                .hasMessageContaining("the body has returned");
        assertThat(read("e")).isZero();
    }

    @Test
    void aWatchThatIsClosedWithinATransactionContinuesWithoutRepetition() {
        ServiceClient<Long, Long, Long> till = node.service(TILL);
        Watch.Position position = till.readWithIndex("f", 0L).position();
        client.transact(List.of("f"), adding("f", "f", 1));
        till.write("f", 1L);
        List<Long> seen = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Watch> watch = new CompletableFuture<>();
            watch.complete(
                    till.watch(
                            "f",
                            position,
                            change -> {
                                seen.add(change.answer());
                                watch.join().close();
                            }));
            watch.join().ended().join();
            position = watch.join().position();
        }
        assertThat(seen).containsExactly(1L, 2L, 3L);
    }

    @Test
    void aRecentSnapshotAnswersOnlyCallersThatAcceptItAndQueriesThatItHas() {
        Duration minute = Duration.ofMinutes(1);
        Function<ClusterSnapshot, Long> one = all -> all.read(PLAIN, "g", 0L);
        assertThat(client.snapshot(minute, one)).isZero();
        node.service(PLAIN).write("g", 1L);
        assertThat(client.snapshot(minute, one)).isZero();
        assertThat(client.snapshot(one)).isEqualTo(1);
        node.service(PLAIN).write("g", 1L);
        List<Object> both =
                client.snapshot(minute, all -> List.of(one.apply(all), all.readEachKey(PLAIN, 0L)));
        assertThat(both).containsExactly(2L, Map.of("g", 2L));
    }

    @Test
    void anActionRunsUnderLocksOnItsOwnVShardsOnly() {
        SlotSet first = SlotSet.ofVShards(List.of(new VShardId(7)));
        SlotSet second = SlotSet.ofVShards(List.of(new VShardId(900)));
        TransactionRunner real = Objects.requireNonNull(TransactionRunner.of(node.shards()));
        List<SlotSet> locked = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> mayLock = new CompletableFuture<>();
        SnapshotQueue queue =
                queueOn(
                        new TransactionRunner() {
                            @Override
                            public <W extends Workspace, R> CompletableFuture<R> run(
                                    TransactionJob<W, R> job) {
                                locked.add(job.locks().slots());
                                return mayLock.thenCompose(_ -> real.run(job));
                            }
                        });
        Function<SlotSet, FutureTask<SlotSet>> call =
                slots ->
                        new FutureTask<>(() ->
                                queue.runLocked(slots, locked::getLast, Duration.ofMinutes(1)));
        FutureTask<SlotSet> early = call.apply(first);
        FutureTask<SlotSet> late = call.apply(second);

        Thread.ofPlatform().start(early);
        await().until(() -> !locked.isEmpty());
        Thread waiter = Thread.ofPlatform().start(late);
        await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
        mayLock.complete(null);

        assertThat(early).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(first);
        assertThat(late).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(second);
    }

    private static SnapshotQueue queueOn(TransactionRunner runner) {
        return new SnapshotQueue(
                new ClientNode(
                        node.view().self(),
                        runner,
                        SystemScheduler.INSTANCE,
                        node::group,
                        Services.of(TILL, PLAIN),
                        ClientNode.Versions.ALL,
                        _ -> null,
                        () -> ClusterVersion.LATEST,
                        () -> node.view().groupOfVShard(),
                        UserCode.UNREPORTED,
                        MinDeadline.NONE,
                        CallObserver.NONE));
    }

    @Test
    void snapshotsOfAllNodesGetATenthOfTheTime() {
        SnapshotPace pace = new SnapshotPace(0);
        pace.ran(3);
        assertThat(pace.nextNanos(5, 1)).isEqualTo(50);
        assertThat(pace.nextNanos(5, 3)).isEqualTo(150);
    }

    @Test
    void anInactiveVersionIsRejectedEvenIfTheBodyCatchesEverything() {
        Codec<Long> newer =
                new Codec<>() {
                    @Override
                    public Bytes encode(Long value) {
                        return TILL.commands().encode(value);
                    }

                    @Override
                    public Long decode(Bytes encoded) {
                        return TILL.commands().decode(encoded);
                    }

                    @Override
                    public int versionOf(Long value) {
                        return 2;
                    }
                };
        Service<Long, Long, Long> next =
                Service.of(
                        "till", SharedTill::new, new Service.Codecs<>(newer, newer, newer, null));
        assertThatThrownBy(() ->
                        client.withDeadline(Duration.ofSeconds(1))
                                .transact(
                                        List.of("h"),
                                        tx -> {
                                            try {
                                                return tx.write(next, "h", 1L);
                                            } catch (RuntimeException _) {
                                                return 0L;
                                            }
                                        }))
                .isInstanceOf(RejectedException.class);
        assertThat(read("h")).isZero();
    }
}

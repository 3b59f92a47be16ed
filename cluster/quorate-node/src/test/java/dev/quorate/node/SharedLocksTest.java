package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Reach;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.internal.remote.RemoteCalls;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteCoordination.ClaimKind;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.lock.Leadership;
import dev.quorate.lock.TimedLock;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.node.coordination.Candidate;
import dev.quorate.node.coordination.ClusterLock;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.node.coordination.Leader;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What nodes and clients share, on real nodes: queues, timed locks and `whileLeader`.
class SharedLocksTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final RemoteCaller SHOP = new Caller("shop");
    private static final Map<Quorate, RemoteCalls> CALLS = new ConcurrentHashMap<>();

    @TempDir static Path directory;
    private static Trio trio;

    private record Caller(String user) implements RemoteCaller {
        @Override
        public boolean mayWrite(String key) {
            return true;
        }
    }

    @BeforeAll
    static void start() throws Exception {
        trio = new Trio(directory, Map.of());
        trio.startAll();
    }

    @AfterAll
    static void stop() {
        trio.close();
    }

    private static RemoteCoordination served(int node) {
        return CALLS.computeIfAbsent(trio.node(node), one -> RemoteCalls.of(one.internal()))
                .coordination();
    }

    /// Retries as a client does: a busy machine may exceed the time for one attempt.
    private static <T> T result(Supplier<CompletableFuture<T>> command) {
        return Trio.patiently()
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            CompletableFuture<T> reply = command.get();
                            reply.handle((_, _) -> true).join();
                            return reply;
                        },
                        reply ->
                                !reply.isCompletedExceptionally()
                                        || !List.of(
                                                        RemoteError.Code.TRYAGAIN,
                                                        RemoteError.Code.UNKNOWN)
                                                .contains(
                                                        RemoteError.of(reply.exceptionNow())
                                                                .code()))
                .join();
    }

    @Test
    void aClientFollowsANodeAndIsSeenAsTheLeader() throws Exception {
        Coordination locks = trio.node(1).coordination();
        long session = result(() -> served(2).open(SHOP, MINUTE)).session();
        Candidate node = locks.campaign("mixed", "node");
        var queued =
                result(() ->
                        served(2)
                                .claim(
                                        SHOP,
                                        session,
                                        1,
                                        ClaimKind.ELECTION,
                                        "mixed",
                                        "client",
                                        Duration.ZERO));
        assertThat(queued.isFirst()).isFalse();

        node.close();

        assertThat(result(() -> served(3).await(SHOP, session, 1, MINUTE)).isFirst()).isTrue();
        try (Candidate next = locks.campaign("mixed", "node")) {
            assertThat(next.isLeader()).isFalse();
            assertThat(locks.leader("mixed").now())
                    .contains(new Leader("client", trio.node(2).view().self(), queued.token()));
            result(() -> served(3).close(SHOP, session));
            assertThat(next.awaitElected(MINUTE)).isTrue();
        }
    }

    @Test
    void nodesAndClientsShareTimedLocksAndSequences() {
        TimedLock held = trio.node(1).coordination().tryLockFor("job", MINUTE).orElseThrow();
        assertThat(trio.node(2).coordination().tryLockFor("job", MINUTE)).isEmpty();
        assertThat(result(() -> served(2).hold(SHOP, "job", "a", MINUTE))).isEmpty();

        assertThat(held.keepFor(Duration.ZERO)).isTrue();

        assertThat(held.keepFor(MINUTE)).isFalse();
        assertThat(result(() -> served(2).hold(SHOP, "job", "a", MINUTE)).orElseThrow())
                .isGreaterThan(held.token());
        assertThat(result(() -> served(3).keep(SHOP, "job", "a", 1, Duration.ZERO))).isTrue();
        long last = trio.node(1).sequences().take("orders", 5).last();
        assertThat(result(() -> served(2).next(SHOP, "orders", 2))).isGreaterThan(last);
    }

    /// Rule C15.
    @Test
    void aTimedLockAndTheLockOfItsNameExcludeEachOther() throws InterruptedException {
        Coordination one = trio.node(1).coordination();
        Coordination other = trio.node(2).coordination();
        TimedLock timed = one.tryLockFor("both", MINUTE).orElseThrow();
        assertThat(other.tryLock("both", Duration.ZERO)).isEmpty();
        assertThat(other.tryLock("both", Duration.ofMillis(100))).isEmpty();

        assertThat(timed.keepFor(Duration.ofMillis(500))).isTrue();

        try (ClusterLock lock = other.tryLock("both", MINUTE).orElseThrow()) {
            assertThat(lock.token()).isGreaterThan(timed.token());
            assertThat(timed.keepFor(MINUTE)).isFalse();
            assertThat(one.tryLockFor("both", MINUTE)).isEmpty();
        }
    }

    @Test
    void badArgumentsAreRefusedAtOnce() {
        RemoteCoordination node = served(1);
        List<CompletableFuture<?>> calls =
                List.of(
                        node.open(SHOP, Duration.ofSeconds(1)),
                        node.claim(SHOP, 1, 0, ClaimKind.LOCK, "a", "", MINUTE),
                        node.claim(SHOP, 1, 1, ClaimKind.LOCK, "", "", MINUTE),
                        node.members(ClaimKind.LOCK, "x".repeat(257), 0, MINUTE),
                        node.hold(SHOP, "a", "h", Duration.ZERO),
                        node.keep(SHOP, "a", "h", 0, MINUTE),
                        node.next(SHOP, "a", 0),
                        node.next(SHOP, "a", Long.MAX_VALUE));

        for (CompletableFuture<?> call : calls) {
            assertThat(call.exceptionNow()).hasMessageStartingWith("MALFORMED");
        }
        assertThatThrownBy(() -> trio.node(1).coordination().tryLockFor("a", Duration.ZERO))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aLeaderIsInterruptedByALossAndStandsAgain() throws Exception {
        Quorate node = trio.node(1);
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        Leadership.Task task =
                term -> {
                    tokens.add(term.token());
                    new CountDownLatch(1).await();
                };
        try (Leadership leadership = node.coordination().whileLeader("lost", MINUTE, task)) {
            Long first = tokens.poll(1, TimeUnit.MINUTES);
            RegistryKey key =
                    node.metadata().view().registry().valuesOf("election", "lost").getFirst().key();

            node.group(GroupId.METADATA)
                    .submit(
                            MetadataCodec.encode(
                                    new RegistryChange.Remove(key, RegistryChange.ANY)),
                            MINUTE,
                            Reach.FORWARD)
                    .join();

            assertThat(tokens.poll(1, TimeUnit.MINUTES)).isGreaterThan(first);
            assertThat(leadership.isLeader()).isTrue();
        }
        assertThat(node.coordination().leader("lost").now()).isEmpty();
    }

    @Test
    void aLeaderOutlastsExceptionsOfItsTaskAndEndsWithItsNode() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        CompletableFuture<Thread> running = new CompletableFuture<>();
        Coordination locks = trio.node(3).coordination();
        Leadership leadership =
                locks.whileLeader(
                        "failing",
                        Duration.ZERO,
                        _ -> {
                            if (runs.incrementAndGet() < 3) {
                                throw new IllegalStateException("a bug of the task");
                            }
                            running.complete(Thread.currentThread());
                            new CountDownLatch(1).await();
                        });
        Thread thread = running.get(1, TimeUnit.MINUTES);

        trio.stop(3);

        try {
            assertThat(thread.join(MINUTE)).isTrue();
            assertThat(locks.isOpen()).isFalse();
            assertThat(leadership.isLeader()).isFalse();
            assertThat(runs).hasValue(3);
        } finally {
            trio.start(3);
        }
    }
}

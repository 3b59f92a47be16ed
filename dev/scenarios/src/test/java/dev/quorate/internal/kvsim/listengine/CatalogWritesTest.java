package dev.quorate.internal.kvsim.listengine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.coordination.LeasedWrites;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.node.PendingNode;
import dev.quorate.node.Quorate;
import dev.quorate.node.QuorateBuilder;
import dev.quorate.node.Session;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.Lease;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Appliers, and the writes that require them, on a real node (rules H3 and H4).
class CatalogWritesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final VShardId FIRST = new VShardId(0);
    private static final VShardId SECOND = new VShardId(1);

    @TempDir Path directory;

    private final List<Long> executed = new CopyOnWriteArrayList<>();
    private final Semaphore changes = new Semaphore(0);
    private final Semaphore commands = new Semaphore(1_000);

    /// Takes a change for each permit.
    private final class Slow implements Catalog.Listener {
        @Override
        public void changed(CatalogChange change) {
            changes.acquireUninterruptibly();
        }

        @Override
        public void replaced(long index, byte[] catalog) {}
    }

    /// Its engines never commit, so each start replays the log.
    private QuorateBuilder builder() {
        ListEngine.Witness witness =
                (number, _, _) -> {
                    commands.acquireUninterruptibly();
                    executed.add(number);
                };
        return Quorate.builder(directory)
                .setting("apply.flush-every", "1h")
                .machines(
                        ListEngine.engines(files ->
                                new ListEngine(files, witness) {
                                    @Override
                                    public void commit() {}
                                }));
    }

    private static CompletableFuture<Outcome> add(
            Session session, long number, VShardId vshard, Duration limit) {
        return session.submit(
                vshard, Bytes.wrap(ListEngine.command(number, 0, List.of(vshard))), limit);
    }

    @Test
    void aReplayWaitsForTheApplierAndOtherGroupsDoNot() {
        changes.release();
        try (Quorate node = builder().applier(new Slow(), 0).start()) {
            Session session = node.shards().session();
            long index = node.catalog().propose(new byte[] {1});
            assertThat(add(session.requiring(index), 7, FIRST, LIMIT).join())
                    .isInstanceOf(Outcome.Applied.class);
            assertThat(add(session, 8, SECOND, LIMIT).join()).isInstanceOf(Outcome.Applied.class);
        }
        executed.clear();
        PendingNode pending = builder().applier(new Slow(), 0).begin();
        await().atMost(LIMIT).until(() -> executed.contains(8L) && changes.hasQueuedThreads());
        assertThat(executed).containsExactly(8L);
        changes.release();
        try (Quorate _ = pending.await()) {
            await().atMost(LIMIT).until(() -> executed.equals(List.of(8L, 7L)));
        }
    }

    @Test
    void aLeaderRejectsAnIndexThatItsAppliersHaveNotPassed() {
        try (Quorate node = builder().start()) {
            Session session = node.shards().session();
            assertThat(
                            add(
                                            session.requiring(
                                                    node.catalog().propose(new byte[] {1})),
                                            7,
                                            FIRST,
                                            Duration.ofMillis(300))
                                    .join())
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            refusal ->
                                    assertThat(refusal.sentence())
                                            .contains("every node needs one from its builder"));
            assertThat(add(session, 8, FIRST, LIMIT).join()).isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    void anApplierThatFailsEndsAStartThatWaitsForIt() {
        changes.release();
        try (Quorate node = builder().applier(new Slow(), 0).start()) {
            long index = node.catalog().propose(new byte[] {'x'});
            assertThat(add(node.shards().session().requiring(index), 7, FIRST, LIMIT).join())
                    .isInstanceOf(Outcome.Applied.class);
        }
        assertThatThrownBy(() -> builder().applier(new Versions(), 0).start().close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("NumberFormatException");
    }

    @Test
    void aDrainWaitsForTheWriteOfAClosedLease() throws InterruptedException {
        DescriptorId table = new DescriptorId(0, "table", "orders");
        try (Quorate node = builder().start()) {
            Lease lease = node.leases().hold(table, 1);
            Session leased = node.shards().session().under(lease);
            commands.drainPermits();
            CompletableFuture<Outcome> undecided = add(leased, 7, FIRST, LIMIT);
            lease.close();

            assertThat(lease.isValid()).isFalse();
            assertThat(add(leased, 8, FIRST, LIMIT).join())
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(Outcome.Code.EXPIRED));
            assertThat(node.leases().drain(table, 1, Duration.ofMillis(300))).isFalse();
            commands.release();
            assertThat(node.leases().drain(table, 1, LIMIT)).isTrue();
            assertThat(undecided).isDone();
        }
    }

    @Test
    void aWriteExpiresBeforeItsLease() {
        try (Quorate node = builder().start()) {
            // the node's clock is behind log time, by more than the lease has left
            Scheduler behind =
                    new Scheduler() {
                        @Override
                        public long wallMicros() {
                            return node.internal().scheduler().wallMicros() - 30_000_000;
                        }

                        @Override
                        public long nanos() {
                            return node.internal().scheduler().nanos();
                        }

                        @Override
                        public long randomId() {
                            return 1;
                        }

                        @Override
                        public void after(long delayNanos, Runnable action) {
                            node.internal().scheduler().after(delayNanos, action);
                        }

                        @Override
                        public <T> T get(CompletableFuture<T> future, Duration limit) {
                            return future.join();
                        }

                        @Override
                        public <T> T join(CompletableFuture<T> future) {
                            return future.join();
                        }
                    };
            Session session = new Session(node.shards(), behind, new Random(1));
            LeasedWrites lease = new LeasedWrites(Duration.ofSeconds(20)::toNanos, () -> {});

            assertThat(add(session.under(lease), 7, FIRST, LIMIT).join())
                    .isInstanceOfSatisfying(
                            Outcome.Rejected.class,
                            refusal -> assertThat(refusal.code()).isEqualTo(Outcome.Code.EXPIRED));
            assertThat(add(session, 8, FIRST, LIMIT).join()).isInstanceOf(Outcome.Applied.class);
        }
    }

    @Test
    void aListenerThatStopsWithinABatchGetsAllOfItAgain() throws InterruptedException {
        List<CatalogChange> seen = new CopyOnWriteArrayList<>();
        Catalog.Listener listener =
                new Catalog.Listener() {
                    @Override
                    public void changed(CatalogChange change) {
                        seen.add(change);
                    }

                    @Override
                    public void replaced(long index, byte[] catalog) {}
                };
        try (Quorate node = builder().start()) {
            long index = node.catalog().propose(List.of(new byte[] {1}, new byte[] {2}));
            for (int again = 0; again < 2; again++) {
                try (var _ =
                        node.catalog().listen(again == 0 ? 0 : seen.getFirst().index(), listener)) {
                    assertThat(node.metadata().awaitApplied(index, LIMIT)).isTrue();
                }
            }
        }
        assertThat(seen)
                .extracting(CatalogChange::isLast)
                .containsExactly(false, true, false, true);
    }
}

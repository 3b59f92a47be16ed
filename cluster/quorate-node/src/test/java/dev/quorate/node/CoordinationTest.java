package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.NoopMetadataApplier;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.coordination.Candidate;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterLock;
import dev.quorate.node.coordination.Lease;
import dev.quorate.node.coordination.NumberRange;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.service.Services;
import dev.quorate.types.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The coordination API, used from several nodes of one cluster.
class CoordinationTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final DescriptorId ORDERS = new DescriptorId(0, "table", "orders");

    @TempDir static Path directory;
    private static Trio trio;

    @BeforeAll
    static void start() throws Exception {
        trio = new Trio(directory, Map.of());
        trio.startAll();
    }

    @AfterAll
    static void stop() {
        trio.close();
    }

    @Test
    void theCallerCanWaitForTheAppliersOfAllNodes() throws Exception {
        var metadata = trio.node(1).metadata();
        long ddl = trio.node(1).catalog().propose(new byte[] {1});
        CompletableFuture<Void> released = new CompletableFuture<>();
        try (var _ = metadata.register(new NoopMetadataApplier());
                var _ =
                        trio.node(2)
                                .catalog()
                                .register(
                                        entries -> {
                                            released.join();
                                            return entries.getLast().index();
                                        },
                                        0)) {
            assertThat(metadata.awaitApplied(ddl, MINUTE)).isTrue();
            assertThat(metadata.awaitAppliedOnAllNodes(ddl, Duration.ZERO)).isFalse();
            Trio.patiently()
                    .until(() ->
                            trio.node(2).catalog().index() >= ddl
                                    && trio.node(3).catalog().index() >= ddl);
            assertThat(metadata.nodesBehind(ddl)).contains(new NodeId(2), new NodeId(3));

            released.complete(null);
            try (var _ = trio.node(3).metadata().register(new NoopMetadataApplier())) {
                assertThat(metadata.awaitAppliedOnAllNodes(ddl, MINUTE)).isTrue();
                trio.node(1).settings().set("no.ddl", "1");
                assertThat(metadata.awaitAppliedOnAllNodes(metadata.view().index(), MINUTE))
                        .isTrue();
            }
        }
    }

    @Test
    void aLockHasOneHolderAndRisingTokens() throws Exception {
        List<Long> tokens = Collections.synchronizedList(new ArrayList<>());
        int[] inside = {0};
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                Quorate node = trio.node(1 + i % 3);
                all.add(
                        clients.submit(() -> {
                            try (ClusterLock lock = node.coordination().lock("report")) {
                                assertThat(++inside[0]).isEqualTo(1);
                                tokens.add(lock.token());
                                assertThat(lock.isHeld()).isTrue();
                                inside[0]--;
                            }
                            return null;
                        }));
            }
            for (Future<?> one : all) {
                one.get();
            }
        }
        assertThat(tokens).hasSize(12).isSorted().doesNotHaveDuplicates();
        try (ClusterLock held = trio.node(1).coordination().lock("busy")) {
            assertThat(trio.node(2).coordination().tryLock("busy", Duration.ofMillis(200)))
                    .isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void theNextCandidateFollowsWhenTheLeaderResigns() throws Exception {
        Candidate first = trio.node(1).coordination().campaign("scheduler", "one");
        try (Candidate second = trio.node(2).coordination().campaign("scheduler", "two")) {
            assertThat(first.awaitElected(MINUTE)).isTrue();
            assertThat(second.isLeader()).isFalse();
            var seen = trio.node(3).coordination().leader("scheduler");
            Trio.patiently().until(() -> seen.now().isPresent());
            assertThat(seen.now().orElseThrow().value()).isEqualTo("one");

            first.close();
            assertThat(second.awaitElected(MINUTE)).isTrue();
            assertThat(second.token()).isGreaterThan(first.token());
            Trio.patiently().until(() -> seen.now().orElseThrow().value().equals("two"));
        }
    }

    @Test
    void aBarrierOpensForTheNumberOfParties() throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<Boolean>> all = new ArrayList<>();
            // many rounds of two parties each, which follow faster than each client looks
            for (int i = 0; i < 40; i++) {
                Quorate node = trio.node(1 + i % 3);
                all.add(
                        clients.submit(
                                () -> node.coordination().awaitBarrier("import", 2, MINUTE)));
            }
            for (Future<Boolean> one : all) {
                assertThat(one.get()).isTrue();
            }
        }
        assertThat(trio.node(1).coordination().awaitBarrier("import", 2, Duration.ofMillis(100)))
                .isFalse();
    }

    @Test
    void instancesOfAServiceAreFoundWhileTheyRun() {
        var found = trio.node(3).coordination().instances("search");
        CompletableFuture<Integer> change = new CompletableFuture<>();
        try (Subscription _ = found.listen((_, after) -> change.complete(after.size()));
                var _ = trio.node(1).coordination().announce("search", "10.0.0.1:80")) {
            assertThat(change.join()).isEqualTo(1);
            assertThat(found.now().getFirst().instance()).isEqualTo("10.0.0.1:80");
        }
        Trio.patiently().until(() -> found.now().isEmpty());
    }

    @Test
    void numbersAreGivenOutOnce() throws Exception {
        Set<Long> numbers = Collections.synchronizedSet(new HashSet<>());
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 9; i++) {
                Quorate node = trio.node(1 + i % 3);
                all.add(
                        clients.submit(() -> {
                            NumberRange range = node.sequences().takeSurrogates(10);
                            for (long n = range.first(); n <= range.last(); n++) {
                                assertThat(numbers.add(n)).isTrue();
                            }
                            assertThat(numbers.add(-node.sequences().next("order"))).isTrue();
                        }));
            }
            for (Future<?> one : all) {
                one.get();
            }
        }
        assertThat(numbers).hasSize(99);
    }

    @Test
    void settingsAreSeenByAllNodes() {
        CompletableFuture<String> changed = new CompletableFuture<>();
        try (Subscription _ =
                trio.node(2).settings().listen("colour", (_, after) -> changed.complete(after))) {
            trio.node(1).settings().set("colour", "blau");
            assertThat(trio.node(1).settings().get("colour")).isEqualTo("blau");
            assertThat(changed.join()).isEqualTo("blau");
        }
        assertThatThrownBy(() -> trio.node(1).settings().set("cluster.placement", "wild"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("auto or paused");
    }

    @Test
    void settingsThatSeveralNodesReplaceLoseNoChange() throws Exception {
        try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                SharedSettings settings = trio.node(1 + i % 3).settings();
                String letter = Character.toString('a' + i);
                all.add(
                        clients.submit(() -> {
                            String before = settings.get("letters");
                            while (!settings.replace("letters", before, before + letter)) {
                                before = settings.get("letters");
                            }
                            assertThat(settings.get("letters")).contains(letter);
                        }));
            }
            for (Future<?> one : all) {
                one.get();
            }
        }
        Trio.patiently().until(() -> trio.node(1).settings().get("letters").length() == 12);
        assertThat(trio.node(1).settings().get("letters").split("", -1)).doesNotHaveDuplicates();
        assertThat(trio.node(1).settings().replace("letters", "old", "new")).isFalse();
        assertThatThrownBy(() -> trio.node(1).settings().replace("cluster.placement", "", "wild"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("auto or paused");
    }

    @Test
    void everyNodeGetsTheCatalogInOrderFromItsOwnPosition() {
        Catalog catalog = trio.node(1).catalog();
        long before = catalog.index();
        long first = catalog.propose(bytes("create table t"));
        catalog.propose(
                bytes("drop table u"), new CatalogChange.Author("u1", "Ada", "DROP TABLE u"));
        long last = catalog.propose(List.of(bytes("a"), bytes("b")));

        assertThat(changes(trio.node(3), before, 4))
                .containsExactly("create table t", "Ada: drop table u", "a", "b");
        assertThat(changes(trio.node(2), first, 3)).containsExactly("Ada: drop table u", "a", "b");

        // a node that knows nothing gets the checkpoint instead of what it replaces
        catalog.checkpoint(last, bytes("t"));
        Trio.patiently().until(() -> trio.node(2).catalog().index() >= catalog.index());
        assertThat(changes(trio.node(2), 0, 1)).containsExactly("whole: t");
    }

    private static List<String> changes(Quorate node, long after, int count) {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        Catalog.Listener listener =
                new Catalog.Listener() {
                    @Override
                    public void changed(CatalogChange change) {
                        String by =
                                change.author() == null ? "" : change.author().userName() + ": ";
                        seen.add(by + change.payload().toUtf8());
                    }

                    @Override
                    public void replaced(long index, byte[] catalog) {
                        seen.add("whole: " + new String(catalog, StandardCharsets.UTF_8));
                    }
                };
        try (Subscription _ = node.catalog().listen(after, listener)) {
            Trio.patiently().until(() -> seen.size() >= count);
            return List.copyOf(seen);
        }
    }

    @Test
    void aVersionIsOutOfUseOnceItsLastLeaseIsGivenBack() throws Exception {
        Lease query = trio.node(1).leases().hold(ORDERS, 1);
        Lease other = trio.node(1).leases().hold(ORDERS, 1);
        trio.node(2).leases().hold(ORDERS, 1).close();

        // when a change waits for the end of version 1
        CompletableFuture<Boolean> drained =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return trio.node(3).leases().drain(ORDERS, 1, MINUTE);
                            } catch (InterruptedException e) {
                                throw new IllegalStateException(e);
                            }
                        },
                        task -> Thread.ofVirtual().start(task));

        // then holders learn it, and nobody gets a new lease on it
        query.draining().join();
        Trio.patiently()
                .until(() ->
                        trio.node(2)
                                        .internal()
                                        .groupZero()
                                        .view()
                                        .descriptors()
                                        .refusedUpTo(ORDERS, 0)
                                == 1);
        assertThatThrownBy(() -> trio.node(2).leases().hold(ORDERS, 1))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("drains up to version 1");
        try (Lease next = trio.node(2).leases().hold(ORDERS, 2)) {
            assertThat(next.isValid()).isTrue();
            assertThat(drained).isNotDone();
            query.close();
            assertThat(drained).isNotDone();
            other.close();
            assertThat(drained.join()).isTrue();
        }
    }

    @Test
    void aCallbackThatBlocksDelaysNothingElse() throws Exception {
        DescriptorId table = new DescriptorId(0, "table", "blocked");
        CompletableFuture<Void> end = new CompletableFuture<>();
        Lease lease = trio.node(1).leases().hold(table, 1);
        var _ = lease.draining().thenRun(end::join);
        var _ = lease.draining().thenRun(lease::close);
        var _ = lease.lost().thenRun(end::join);
        CompletableFuture<Void> lost = lease.lost();
        try {
            assertThat(trio.node(1).leases().drain(table, 1, Duration.ofSeconds(15))).isTrue();
            assertThat(lost).isDone();
        } finally {
            end.complete(null);
        }
    }

    @Test
    void anInterruptedClientLeavesTheQueue() throws Exception {
        try (ClusterLock _ = trio.node(1).coordination().lock("interrupted")) {
            FutureTask<ClusterLock> waiting =
                    new FutureTask<>(() -> trio.node(2).coordination().lock("interrupted"));
            Thread thread = Thread.startVirtualThread(waiting);
            Callable<Integer> queued =
                    () ->
                            trio.node(1)
                                    .internal()
                                    .groupZero()
                                    .view()
                                    .registry()
                                    .valuesOf("lock", "interrupted")
                                    .size();
            Trio.patiently().until(() -> queued.call() == 2);
            thread.interrupt();
            assertThatThrownBy(waiting::get).hasCauseInstanceOf(InterruptedException.class);
            Trio.patiently().until(() -> queued.call() == 1);
        }
    }

    @Test
    void aConditionalChangeFailsAfterAnotherOne() {
        long seen = trio.node(1).catalog().propose(bytes("base"));
        long first = trio.node(2).catalog().proposeIf(seen, bytes("first")).orElseThrow();

        assertThat(trio.node(3).catalog().proposeIf(seen, bytes("second"))).isEmpty();
        assertThat(trio.node(3).catalog().index()).isGreaterThan(first);
        assertThat(trio.node(3).catalog().proposeIf(first, bytes("second"))).isPresent();
        Trio.patiently()
                .until(() -> trio.node(1).catalog().index() >= trio.node(3).catalog().index());
    }

    @Test
    void theViewAdvancesWithAnEntryThatChangesNothing() {
        GroupZero zero = trio.node(2).internal().groupZero();
        long index =
                ((Outcome.Applied) zero.propose(new MetadataEntry.Batch(List.of()))).at().index();

        assertThat(zero.await(index, Duration.ofSeconds(10)).index()).isGreaterThanOrEqualTo(index);
    }

    @Test
    void closingEndsEverythingAndAReadyNodeIsUsable(@TempDir Path own) throws Exception {
        for (int boot = 1; boot <= 2; boot++) {
            Quorate node = Quorate.startSingle(own, Services.of());
            Lease lease;
            ClusterLock lock;
            Subscription listener;
            try (node) {
                assertThat(
                                node.internal()
                                        .groupZero()
                                        .view()
                                        .topology()
                                        .nodes()
                                        .getFirst()
                                        .incarnation())
                        .isEqualTo(node.status().bootEpoch());
                lease = node.leases().within(MINUTE).hold(ORDERS, 1);
                lock = node.coordination().lock("l");
                listener = node.topology().listen((_, _) -> {});
            }
            assertThat(lease.isValid()).isFalse();
            assertThat(lock.lost()).isDone();
            assertThat(listener.ended()).succeedsWithin(MINUTE);
            assertThatThrownBy(() -> node.leases().drain(ORDERS, 1, MINUTE))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("stop");
        }
    }

    @Test
    void topologyAndRoutingNameNodesAndLeaders() {
        assertThat(trio.node(1).topology().now()).hasSize(3);
        Trio.patiently()
                .until(() -> trio.node(1).routing().now().groupOf(bytes("k")).leader() != null);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

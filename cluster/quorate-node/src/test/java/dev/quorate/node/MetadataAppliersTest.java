package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.feed.ApplierCursor;
import dev.quorate.internal.metadata.CacheApplier;
import dev.quorate.internal.metadata.MetadataCache;
import dev.quorate.internal.metadata.NoopMetadataApplier;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.node.coordination.ClusterMetadata;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MetadataAppliersTest {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @TempDir Path directory;
    private Quorate node;

    @BeforeEach
    void start() {
        node = Quorate.startSingle(directory, _ -> new Registers());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private long propose(String ddl) {
        return node.catalog().propose(Bytes.utf8(ddl).toByteArray());
    }

    @Test
    void aLateCacheApplierEqualsTheNodeAlsoAfterARestart() {
        propose("early");
        MetadataCache cache = new MetadataCache();
        Subscription first = node.metadata().register(new CacheApplier(cache));
        node.leases().hold(new DescriptorId(0, "table", "t"), 1).close();
        await().atMost(WAIT).until(() -> cache.view().equals(node.metadata().view()));

        node.close();
        assertThat(first.ended()).succeedsWithin(WAIT);
        start();
        propose("late");
        node.metadata().register(new CacheApplier(cache), cache.appliedIndex());

        await().atMost(WAIT).until(() -> cache.view().equals(node.metadata().view()));
        assertThat(cache.catalogEntriesApplied()).isEqualTo(2);
    }

    @Test
    void deliveryContinuesAfterTheReturnedIndexAndHidesWhatHadNoEffect() {
        long before = node.metadata().view().index();
        MetadataEntry ddl = new MetadataEntry.CatalogDdl(Bytes.utf8("a"));
        MetadataEntry once = new CatalogEntry.Once(Shards.newRequestId(), ddl);
        MetadataEntry setting = new MetadataEntry.SetClusterSetting("app.x", "1");
        MetadataEntry rejected =
                new MetadataEntry.Batch(
                        List.of(ddl, new TopologyChange.StartLearning(new NodeId(99))));
        List.of(once, once, rejected, setting, ddl).forEach(node.internal().groupZero()::propose);
        List<MetadataEntry> all = new CopyOnWriteArrayList<>();
        List<MetadataEntry> catalog = new CopyOnWriteArrayList<>();

        node.metadata().register(oneByOne(all), before);
        node.catalog().register(oneByOne(catalog), before);

        await().atMost(WAIT)
                .untilAsserted(() -> {
                    assertThat(all)
                            .filteredOn(List.of(ddl, setting)::contains)
                            .containsExactly(ddl, setting, ddl);
                    assertThat(catalog).containsExactly(ddl, ddl);
                });
    }

    private static MetadataApplier oneByOne(List<MetadataEntry> seen) {
        return entries -> {
            seen.addAll(entries.getFirst().changes());
            return entries.getFirst().index();
        };
    }

    @Test
    void anApplierThatThrowsDegradesTheNodeUntilItIsClosed() {
        Subscription broken =
                node.metadata()
                        .register(
                                _ -> {
                                    throw new IllegalStateException("disk gone");
                                },
                                propose("a") - 1);

        await().atMost(WAIT).until(() -> node.lifecycle().describe().contains("disk gone"));
        assertThat(broken.ended()).failsWithin(WAIT);
        broken.close();
        await().atMost(WAIT).until(() -> node.lifecycle() instanceof Lifecycle.Ready);
    }

    @Test
    void anApplierThatBlocksIsReported() {
        AtomicLong nanos = new AtomicLong();
        Appliers appliers =
                new Appliers(
                        node.internal().groupZero(),
                        () -> nanos.addAndGet(ApplierCursor.STALLED_NANOS));
        appliers.advance(
                new NodeEffect.MetadataApplied(
                        List.of(new CommittedEntry(2, 1, Bytes.EMPTY)),
                        MetadataState.EMPTY.skip(2, 1)));
        CompletableFuture<Long> blocked = new CompletableFuture<>();

        new ClusterMetadata(appliers).register(_ -> blocked.join(), 1);

        await().atMost(WAIT).until(() -> appliers.trouble().contains("has stalled after entry 1"));
        blocked.complete(2L);
        await().atMost(WAIT).until(() -> appliers.trouble().isEmpty());
        appliers.close();
    }

    @Test
    void aPositionFromAnotherClusterAndAnEmptyCheckpointAreRefused() {
        assertThat(node.metadata().register(new NoopMetadataApplier(), 1_000_000).ended())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("Register it at 0");
        assertThatThrownBy(() -> node.catalog().checkpoint(propose("a"), new byte[0]))
                .hasMessageContaining("cannot be empty");
    }

    @Test
    void aNewApplierWithoutInstallGetsTheEarlierEntries() throws InterruptedException {
        long index = propose("early");
        List<MetadataEntry> seen = new CopyOnWriteArrayList<>();
        node.metadata().register(oneByOne(seen));

        assertThat(node.metadata().awaitApplied(index, WAIT)).isTrue();
        assertThat(seen).contains(new MetadataEntry.CatalogDdl(Bytes.utf8("early")));
    }

    @Test
    void anApplierWithoutInstallFailsInsteadOfSkippingEntries() {
        long index = propose("missed");
        Appliers appliers = new Appliers(node.internal().groupZero(), System::nanoTime);
        appliers.advance(
                new NodeEffect.MetadataApplied(
                        List.of(), new MetadataState(node.metadata().view())));
        ClusterMetadata afterSnapshot = new ClusterMetadata(appliers);

        for (long position : new long[] {0, 1}) {
            try (Subscription skipping =
                    afterSnapshot.register(entries -> entries.getLast().index(), position)) {
                assertThatThrownBy(() -> afterSnapshot.awaitApplied(index, WAIT))
                        .hasMessageContaining("Implement install");
                assertThat(skipping.ended()).failsWithin(WAIT);
                assertThat(appliers.trouble()).contains("Implement install");
            }
        }
    }

    @Test
    void anApplierThatInterruptsItselfIsReported() {
        Subscription interrupted =
                node.metadata()
                        .register(entries -> {
                            Thread.currentThread().interrupt();
                            return entries.getLast().index();
                        });

        assertThat(interrupted.ended())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("interrupted");
    }
}

package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.batch;
import static dev.quorate.internal.metadata.Samples.committed;
import static dev.quorate.internal.metadata.Samples.ddl;
import static dev.quorate.internal.metadata.Samples.everyKind;
import static dev.quorate.internal.metadata.Samples.founded;
import static dev.quorate.internal.metadata.Samples.g;
import static dev.quorate.internal.metadata.Samples.group;
import static dev.quorate.internal.metadata.Samples.learner;
import static dev.quorate.internal.metadata.Samples.m;
import static dev.quorate.internal.metadata.Samples.n;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Applied;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Effects of the applier that are visible to its caller.
class CacheApplierTest {
    private final MetadataCache cache = new MetadataCache();
    private final List<String> events = new ArrayList<>();
    private final CacheApplier applier =
            new CacheApplier(
                    cache,
                    new MetadataListener() {
                        @Override
                        public void changed(MetadataView before, MetadataView after) {
                            events.add("changed " + before.index() + " to " + after.index());
                        }

                        @Override
                        public void decided(long index, MetadataOutcome outcome) {
                            events.add(
                                    index
                                            + switch (outcome) {
                                                case Applied() -> " applied";
                                                case Rejected(var code, _) -> " " + code;
                                            });
                        }
                    });

    @Test
    void catalogChangesAreCountedAndTopologyChangesAreKept() {
        // when
        long index =
                applier.apply(
                        List.of(
                                committed(1, ddl("x")),
                                committed(2, new TopologyChange.Join(learner(7)))));

        // then
        assertThat(index).isEqualTo(2);
        assertThat(cache.appliedIndex()).isEqualTo(2);
        assertThat(cache.catalogEntriesApplied()).isEqualTo(1);
        assertThat(cache.topologyHistory())
                .containsExactly(
                        new MetadataCache.Recorded<>(2, new TopologyChange.Join(learner(7))));
    }

    @Test
    void anEarlierOrEqualIndexIsIgnored() {
        // given
        applier.apply(List.of(committed(5, ddl("x"))));

        // when, then
        assertThat(applier.apply(List.of(committed(3, ddl("x")), committed(5, ddl("x")))))
                .isEqualTo(5);
        assertThat(cache.catalogEntriesApplied()).isEqualTo(1);
        assertThat(events).containsExactly("changed 0 to 5", "5 applied");
    }

    @Test
    void aPrefixDeliveredAgainWithinOneBatchChangesNothing() {
        // given a Join that a Leave reverts: replaying the Join would add the node again
        CommittedEntry join = committed(1, new TopologyChange.Join(learner(7)));
        CommittedEntry leave = committed(2, new TopologyChange.Leave(n(7)));

        // when
        applier.apply(List.of(join, leave, join, leave, committed(3, ddl("x")), join));

        // then
        assertThat(cache.view().topology().node(n(7))).isNull();
        assertThat(cache.topologyHistory()).hasSize(2);
        assertThat(cache.appliedIndex()).isEqualTo(3);
    }

    @Test
    void everyKindIsAppliedOnceHoweverOftenItIsDelivered() {
        // given
        List<CommittedEntry> entries = new ArrayList<>();
        entries.add(committed(1, Founding.batch(Samples.CLUSTER, Samples.nodes(3), 2, 3)));
        everyKind().values().forEach(entry -> entries.add(committed(entries.size() + 1L, entry)));
        applier.apply(entries);
        Bytes once = cache.state().encode();

        // when each entry is delivered after a whole prefix of the log
        MetadataCache other = new MetadataCache();
        CacheApplier again = new CacheApplier(other);
        for (int i = 1; i <= entries.size(); i++) {
            again.apply(entries.subList(0, i));
        }

        // then
        assertThat(other.state().encode()).isEqualTo(once);
    }

    @Test
    void emptyEntriesCountForTheWatermarkOnly() {
        // when
        long index = applier.apply(List.of(new CommittedEntry(4, 7, Bytes.EMPTY)));

        // then
        assertThat(index).isEqualTo(4);
        assertThat(cache.view().stampMicros()).isEqualTo(7);
        assertThat(events).isEmpty();
    }

    @Test
    void nothingDeliveredGivesTheWatermark() {
        assertThat(applier.apply(List.of())).isZero();
        applier.apply(List.of(committed(2, ddl("x"))));
        assertThat(applier.apply(List.of())).isEqualTo(2);
    }

    @Test
    void noopApplierAcknowledgesTheLastIndex() {
        NoopMetadataApplier noop = new NoopMetadataApplier();
        assertThat(
                        noop.apply(
                                List.of(
                                        new CommittedEntry(7, 0, Bytes.utf8("x")),
                                        new CommittedEntry(9, 0, Bytes.utf8("y")))))
                .isEqualTo(9);
        assertThat(noop.apply(List.of())).isZero();
    }

    @Test
    void withoutAListenerEntriesAdvanceTheCache() {
        assertThat(
                        new CacheApplier(cache)
                                .apply(
                                        List.of(
                                                committed(
                                                        1,
                                                        new TopologyChange.StartDecommission(
                                                                n(5))))))
                .isEqualTo(1);
    }

    @Test
    void aRejectedEntryIsAnsweredAndCounts() {
        // when
        applier.apply(List.of(committed(1, new TopologyChange.Leave(n(5)))));

        // then
        assertThat(events).containsExactly("1 UNKNOWN_NODE");
        assertThat(cache.appliedIndex()).isEqualTo(1);
        assertThat(cache.topologyHistory()).isEmpty();
    }

    @Test
    void childrenOfABatchAreAllAppliedAndKept() {
        // when
        applier.apply(
                List.of(
                        committed(
                                1,
                                batch(
                                        new TopologyChange.Join(learner(7)),
                                        batch(ddl("x"), ddl("y")),
                                        new TopologyChange.PromoteToVoter(n(7))))));

        // then
        assertThat(cache.catalogEntriesApplied()).isEqualTo(2);
        assertThat(cache.topologyHistory()).hasSize(2);
        assertThat(events).containsExactly("changed 0 to 1", "1 applied");
    }

    @Test
    void anUnknownKindStopsApplyBeforeItsWholeEntry() {
        // given a batch whose second child has an unknown kind
        byte[] bytes = MetadataCodec.encode(batch(ddl("x"), ddl("y"))).toByteArray();
        int secondKind = bytes.length - 14 + 2;
        assertThat(bytes[secondKind]).isEqualTo((byte) 1);
        bytes[secondKind] = (byte) 0xee;
        CommittedEntry unknown = new CommittedEntry(2, 2, Bytes.copyOf(bytes));

        // when
        List<CommittedEntry> log = List.of(committed(1, ddl("a")), unknown, committed(3, ddl("b")));
        assertThatThrownBy(() -> applier.apply(log))
                .isInstanceOfSatisfying(
                        MetadataApplyStopped.class, stop -> assertThat(stop.index()).isEqualTo(2))
                .hasMessageContaining("kind 238 is not known");

        // then earlier entries are applied and no later one is, and further calls fail
        assertThat(cache.appliedIndex()).isEqualTo(1);
        assertThat(cache.catalogEntriesApplied()).isEqualTo(1);
        assertThatThrownBy(() -> applier.apply(List.of(committed(3, ddl("b")))))
                .isInstanceOf(MetadataApplyStopped.class);
        assertThat(applier.apply(log.subList(0, 1))).isEqualTo(1);
        assertThat(events).containsExactly("changed 0 to 1", "1 applied");
    }

    @Test
    void leadershipTransfersAreRecorded() {
        // given
        cache.install(founded(3, 2, 3));

        // when
        applier.apply(
                List.of(
                        committed(2, new RoutingChange.LeadershipTransfer(g(1), n(2), 4)),
                        committed(3, new RoutingChange.LeadershipTransfer(g(1), n(3), 3))));

        // then
        assertThat(cache.routingHistory()).hasSize(2);
    }

    @Test
    void removeMemberTakesTheNodeFromItsGroup() {
        // given
        cache.install(founded(3, 2, 3));

        // when
        applier.apply(List.of(committed(2, new RoutingChange.RemoveMember(g(1), n(2), 0))));

        // then
        assertThat(group(cache.view(), 1).voters()).noneMatch(m -> m.node().equals(n(2)));
    }

    @Test
    void historyIsBounded() {
        // when
        applier.apply(List.of(committed(1, new TopologyChange.Join(learner(1)))));
        for (long index = 2; index <= 2L + MetadataCache.HISTORY_MAX; index++) {
            applier.apply(List.of(committed(index, new TopologyChange.Join(learner(1)))));
        }

        // then the oldest is removed
        assertThat(cache.topologyHistory()).hasSize(MetadataCache.HISTORY_MAX);
        assertThat(cache.topologyHistory().getFirst().index()).isEqualTo(3);
    }

    @Test
    void aSnapshotReplacesAnOlderStateOnly() {
        // given
        MetadataState snapshot = founded(3, 2, 3);
        cache.install(MetadataState.decode(snapshot.encode()));

        // when, then
        assertThat(cache.state()).isEqualTo(snapshot);
        assertThatThrownBy(() -> cache.install(snapshot))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(group(cache.view(), 0).members()).contains(m(1, 1));
    }

    @Test
    void aSnapshotBeyondTheUnknownEntryLetsApplyGoOn() {
        // given
        CommittedEntry unknown = new CommittedEntry(2, 2, Bytes.utf8("from the future"));
        assertThatThrownBy(() -> applier.apply(List.of(unknown)))
                .isInstanceOf(MetadataApplyStopped.class);

        // when
        cache.install(MetadataState.EMPTY.skip(2, 2));

        // then
        assertThat(applier.apply(List.of(unknown, committed(3, ddl("x"))))).isEqualTo(3);
    }

    @Test
    void indexZeroIsIllegal() {
        assertThatThrownBy(() -> new CommittedEntry(0, 0, Bytes.EMPTY))
                .isInstanceOf(IllegalArgumentException.class);
    }
}

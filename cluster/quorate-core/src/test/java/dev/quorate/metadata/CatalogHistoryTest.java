package dev.quorate.metadata;

import static dev.quorate.internal.metadata.Samples.appliedAt;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.ddl;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.Samples;
import dev.quorate.metadata.CatalogEntry.Checkpoint;
import dev.quorate.metadata.CatalogEntry.Once;
import dev.quorate.metadata.MetadataEntry.ClusterVersionBump;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Group 0 keeps the changes of the application's catalog, from cluster version 2 on.
class CatalogHistoryTest {
    private static final long NOW = 5_000_000_000L;
    private static final RequestId ID = new RequestId((NOW / 1_000) << 16, 7);

    private final MetadataState upgraded =
            appliedAt(MetadataState.EMPTY, NOW, new ClusterVersionBump(0, 2));

    @Test
    void changesAreKeptUntilACheckpointReplacesThem() {
        MetadataState two = appliedAt(appliedAt(upgraded, NOW, ddl("a")), NOW, ddl("b"));
        MetadataState other = appliedAt(two, NOW, new MetadataEntry.SetClusterSetting("k", "v"));
        assertThat(entries(other, 0)).containsExactly(ddl("a"), ddl("b"));
        assertThat(entries(other, 2)).containsExactly(ddl("b"));
        assertThat(MetadataState.decode(other.encode())).isEqualTo(other);

        // when
        MetadataState saved = appliedAt(other, NOW, new Checkpoint(2, Bytes.utf8("after a")));

        // then
        CatalogHistory history = saved.view().catalog();
        assertThat(history.begins()).isEqualTo(2);
        assertThat(history.checkpoint()).isEqualTo(Bytes.utf8("after a"));
        assertThat(entries(saved, 0)).containsExactly(ddl("b"));
        assertThat(codeAt(saved, NOW, new Checkpoint(1, Bytes.EMPTY))).isEqualTo(Code.STALE);
        assertThat(codeAt(saved, NOW, new Checkpoint(99, Bytes.EMPTY))).isEqualTo(Code.STALE);
        assertThat(MetadataState.decode(saved.encode())).isEqualTo(saved);
    }

    @Test
    void aRepeatedProposalIsAppliedOnce() {
        Once once = new Once(ID, ddl("a"));
        MetadataState first = appliedAt(upgraded, NOW, once);
        MetadataState second = appliedAt(first, NOW, once);
        assertThat(second.view().catalogEntriesApplied()).isEqualTo(1);
        assertThat(entries(second, 0)).containsExactly(once);

        // when the same id returns after it has expired, its row may be gone: it must not be
        // applied
        long late = ID.expiresAtMicros() + 1;
        RequestId next = new RequestId((late / 1_000) << 16, 1);
        MetadataState later = appliedAt(second, late, new Once(next, ddl("b")));
        assertThat(later.view().catalog().proposals()).containsExactly(next);
        assertThat(codeAt(later, late, once)).isEqualTo(Code.EXPIRED);
    }

    @Test
    void expiredProposalsMakeRoomForNewOnes() {
        MetadataState full = upgraded;
        for (int i = 0; i < CatalogHistory.PROPOSALS_MAX; i++) {
            full = appliedAt(full, NOW, new Once(new RequestId(ID.high(), i), Samples.batch()));
        }
        RequestId more = new RequestId(ID.high(), CatalogHistory.PROPOSALS_MAX);
        assertThat(codeAt(full, NOW, new Once(more, ddl("a")))).isEqualTo(Code.LIMIT_REACHED);

        // when half an hour has passed
        long late = ID.expiresAtMicros() + 1;
        RequestId next = new RequestId((late / 1_000) << 16, 1);
        MetadataState later = appliedAt(full, late, new Once(next, ddl("a")));

        // then
        assertThat(later.view().catalog().proposals()).containsExactly(next);
    }

    @Test
    void aProposalInABatchIsRejectedBecauseItsRepetitionWouldChangeTheOthers() {
        assertThat(codeAt(upgraded, NOW, Samples.batch(new Once(ID, ddl("a")))))
                .isEqualTo(Code.INVALID);
    }

    @Test
    void changesBeforeTheUpgradeAreMissingAndThatIsVisible() {
        MetadataState old = appliedAt(MetadataState.EMPTY, NOW, new ClusterVersionBump(0, 1));
        MetadataState changed = appliedAt(old, NOW, ddl("lost"));
        assertThat(entries(changed, 0)).isEmpty();
        MetadataState next = appliedAt(changed, NOW, new ClusterVersionBump(1, 2));
        assertThat(next.view().catalog().begins()).isEqualTo(next.index());
        assertThat(entries(appliedAt(next, NOW, ddl("kept")), 0)).containsExactly(ddl("kept"));
    }

    @Test
    void aFullHistoryAsksForACheckpoint() {
        MetadataState state = upgraded;
        MetadataEntry large = new MetadataEntry.CatalogDdl(Bytes.wrap(new byte[3 << 20]));
        for (int i = 0; i < 5; i++) {
            state = appliedAt(state, NOW, large);
        }
        assertThat(codeAt(state, NOW, large)).isEqualTo(Code.LIMIT_REACHED);
        MetadataState saved = appliedAt(state, NOW, new Checkpoint(state.index(), Bytes.EMPTY));
        assertThat(codeAt(saved, NOW, large)).isNull();
    }

    private static List<MetadataEntry> entries(MetadataState state, long after) {
        return state.view().catalog().entriesAfter(after).stream()
                .map(entry -> MetadataCodec.decode(entry.data()))
                .toList();
    }
}

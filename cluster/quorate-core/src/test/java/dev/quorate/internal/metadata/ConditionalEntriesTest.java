package dev.quorate.internal.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.types.Bytes;
import org.junit.jupiter.api.Test;

/// The entries of cluster version 4 for drains and conditional changes of the catalog.
class ConditionalEntriesTest {
    private MetadataState state =
            Samples.applied(
                    MetadataState.EMPTY,
                    new MetadataEntry.ClusterVersionBump(0, ClusterVersion.V4));

    private boolean apply(MetadataEntry entry) {
        MetadataState.Step step = state.apply(state.index() + 1, 1, entry);
        state = MetadataState.decode(step.state().encode());
        assertThat(state).isEqualTo(step.state());
        return step.outcome() instanceof MetadataOutcome.Applied;
    }

    private boolean changeAfter(long seen) {
        return apply(Samples.batch(new CatalogEntry.Unchanged(seen), Samples.ddl("x")));
    }

    @Test
    void ofTwoChangesOfTheSameCatalogOneIsApplied() {
        assertThat(changeAfter(0)).isTrue();
        assertThat(changeAfter(0)).isFalse();
        assertThat(changeAfter(Long.MAX_VALUE)).isFalse();
        assertThat(state.view().catalog().entriesAfter(0))
                .extracting(entry -> MetadataCodec.decode(entry.data()))
                .containsExactly(Samples.batch(Samples.ddl("x")));
    }

    @Test
    void aCheckpointNeitherIsNorHidesAChange() {
        apply(Samples.ddl("x"));
        long last = state.index();
        for (int i = 0; i < 3; i++) {
            assertThat(apply(new CatalogEntry.Checkpoint(state.index(), Bytes.utf8("all"))))
                    .isTrue();
        }
        assertThat(changeAfter(last - 1)).isFalse();
        assertThat(changeAfter(last)).isTrue();
    }

    @Test
    void attemptsToDrainEndIndependently() {
        DescriptorId table = Samples.descriptor("t");
        apply(new DescriptorChange.DrainStart(table, 1, 900));
        apply(new DescriptorChange.DrainAttempt(new DescriptorTable.Drain(table, 3, 500), 7));
        apply(new DescriptorChange.DrainAttempt(new DescriptorTable.Drain(table, 2, 500), 8));
        assertThat(state.view().descriptors().refusedUpTo(table, 499)).isEqualTo(3);
        apply(new DescriptorChange.DrainWithdrawal(table, 7));
        assertThat(state.view().descriptors().refusedUpTo(table, 499)).isEqualTo(2);
        assertThat(state.view().descriptors().refusedUpTo(table, 500)).isEqualTo(1);
    }
}

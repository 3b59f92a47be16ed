package dev.quorate.internal.metadata.rules;

import static dev.quorate.internal.metadata.Samples.appliedAt;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static dev.quorate.internal.metadata.Samples.n;
import static dev.quorate.internal.metadata.Samples.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.Samples;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome.Code;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryChange.EndSession;
import dev.quorate.metadata.RegistryChange.EndSession.Cause;
import dev.quorate.metadata.RegistryChange.KeepSession;
import dev.quorate.metadata.RegistryChange.Put;
import dev.quorate.metadata.RegistryChange.Remove;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import org.junit.jupiter.api.Test;

/// Values in the registry, and the sessions with which those of a node end.
class RegistryRulesTest {
    private static final NodeBoot BOOT = new NodeBoot(n(1), 0);
    private static final RegistryKey KEY = new RegistryKey("lock", "report", "a");
    private static final Bytes X = Bytes.utf8("x");

    private final MetadataState founded = Samples.founded(3, 2, 3);
    private final MetadataState owning =
            appliedAt(
                    appliedAt(founded, 1_000, new KeepSession(BOOT, 500)),
                    1_001,
                    new Put(KEY, X, BOOT, RegistryChange.ABSENT));

    @Test
    void aValueIsChangedOnlyByThoseWhoHaveSeenItsVersion() {
        RegistryValue value = owning.view().registry().value(KEY);
        assertThat(value.createdIndex()).isEqualTo(owning.index());
        assertThat(codeAt(owning, 1_002, new Put(KEY, X, null, RegistryChange.ABSENT)))
                .isEqualTo(Code.CONFLICT);
        assertThat(codeAt(owning, 1_002, new Put(KEY, X, null, value.changedIndex() - 1)))
                .isEqualTo(Code.STALE);
        assertThat(codeAt(owning, 1_002, new Remove(KEY, value.changedIndex() - 1)))
                .isEqualTo(Code.STALE);

        // when
        MetadataState changed =
                appliedAt(owning, 1_002, new Put(KEY, X, null, value.changedIndex()));

        // then it is still the same value, in another version
        RegistryValue next = changed.view().registry().value(KEY);
        assertThat(next.createdIndex()).isEqualTo(value.createdIndex());
        assertThat(next.changedIndex()).isEqualTo(changed.index());
        assertThat(appliedAt(changed, 1_003, new Remove(KEY, RegistryChange.ANY)).view().registry())
                .extracting(registry -> registry.value(KEY))
                .isNull();
    }

    @Test
    void aValueWithoutASessionOfItsOwnerIsRefused() {
        NodeBoot other = new NodeBoot(n(2), 0);
        assertThat(codeAt(founded, 1_000, new Put(KEY, X, other, RegistryChange.ANY)))
                .isEqualTo(Code.EXPIRED);
        RegistryKey second = new RegistryKey("lock", "report", "b");
        assertThat(codeAt(owning, 1_500, new Put(second, X, BOOT, RegistryChange.ANY)))
                .isEqualTo(Code.EXPIRED);
    }

    @Test
    void anExpiredSessionEndsWithAllItsValuesUnlessItWasRenewed() {
        assertThat(RegistryRules.expired(owning.view(), 1_499)).isEmpty();
        MetadataEntry end = RegistryRules.expired(owning.view(), 1_500).getFirst();

        // when it is renewed before the proposal is applied
        MetadataState renewed = appliedAt(owning, 1_499, new KeepSession(BOOT, 500));
        assertThat(codeAt(renewed, 1_500, end)).isEqualTo(Code.STALE);

        // when it is not
        MetadataState ended = appliedAt(owning, 1_500, end);
        assertThat(ended.view().registry()).isEqualTo(RegistryTable.EMPTY);
        assertThat(appliedAt(ended, 1_501, end)).isNotNull();
    }

    @Test
    void anOwnerMayEndItsSessionAtAnyTime() {
        MetadataState ended = appliedAt(owning, 1_002, new EndSession(BOOT, Cause.CLOSED));
        assertThat(ended.view().registry()).isEqualTo(RegistryTable.EMPTY);
    }

    @Test
    void aRestartOrARemovalEndsTheSessionsOfEarlierStarts() {
        MetadataState restarted =
                appliedAt(owning, 1_002, new TopologyChange.Rejoin(node(1).withIncarnation(1)));
        assertThat(restarted.view().registry()).isEqualTo(RegistryTable.EMPTY);
        assertThat(codeAt(restarted, 1_003, new KeepSession(BOOT, 500))).isEqualTo(Code.STALE);
    }

    @Test
    void valuesOfOneNameAreFoundTogether() {
        MetadataState more =
                appliedAt(
                        appliedAt(
                                owning,
                                1_002,
                                new Put(new RegistryKey("lock", "reports", ""), X, null, 0)),
                        1_003,
                        new Put(new RegistryKey("lock", "report", ""), X, null, 0));
        assertThat(more.view().registry().valuesOf("lock", "report"))
                .extracting(value -> value.key().member())
                .containsExactly("", "a");
        assertThat(more.view().registry().values()).hasSize(3);
    }

    @Test
    void theRegistryHasALimit() {
        MetadataState state = founded;
        Bytes large = Bytes.wrap(new byte[RegistryValue.BYTES_MAX]);
        int count = 0;
        for (Code code = null; code == null && count < 1_000; count++) {
            Put put = new Put(new RegistryKey("k", "n", "m" + count), large, null, 0);
            code = codeAt(state, 1_000, put);
            state = code == null ? appliedAt(state, 1_000, put) : state;
            assertThat(code).isIn(null, Code.LIMIT_REACHED);
        }
        assertThat(count).isBetween(100, 130);

        // a value that is there may become smaller, and not larger
        RegistryKey small = new RegistryKey("k", "n", "m0");
        state = appliedAt(state, 1_001, new Put(small, X, null, RegistryChange.ANY));
        state = appliedAt(state, 1_002, new Put(KEY, large, null, 0));
        assertThat(codeAt(state, 1_003, new Put(small, large, null, RegistryChange.ANY)))
                .isEqualTo(Code.LIMIT_REACHED);
    }
}

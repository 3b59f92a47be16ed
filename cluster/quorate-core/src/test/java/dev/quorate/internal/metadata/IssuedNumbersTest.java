package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.applied;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.rules.RestoreRulesTest;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.types.Bytes;
import org.junit.jupiter.api.Test;

class IssuedNumbersTest {
    private static final RegistryKey LOCK = new RegistryKey("lock", "l", "");

    private static MetadataState put(MetadataState state, RegistryKey key, String content) {
        return applied(
                state,
                new RegistryChange.Put(key, Bytes.utf8(content), null, RegistryChange.ABSENT));
    }

    @Test
    void nothingThatLostEntriesHaveIssuedIsIssuedAgain() {
        MetadataState survivor =
                put(
                        RestoreRulesTest.cluster(ClusterVersion.V4),
                        new RegistryKey(IssuedNumbers.SEQUENCE, "old", ""),
                        "5000000000000");
        long lostToken =
                put(survivor.skip(100_000_000, 1), LOCK, "")
                        .view()
                        .registry()
                        .value(LOCK)
                        .createdIndex();

        MetadataState recovered =
                put(
                        applied(
                                survivor,
                                new MetadataEntry.Batch(
                                        IssuedNumbers.skipping(survivor.view(), 0))),
                        LOCK,
                        "");

        assertThat(recovered.view().registry().value(LOCK).createdIndex()).isGreaterThan(lostToken);
        assertThat(IssuedNumbers.last(recovered.view(), "old")).isGreaterThan(6_000_000_000_000L);
        assertThat(IssuedNumbers.last(recovered.view(), "begun by a lost entry"))
                .isGreaterThan(1_000_000_000_000L);
        assertThat(recovered.view().surrogateHighWater()).isGreaterThan(1_000_000_000_000L);
        assertThat(MetadataState.decode(recovered.encode())).isEqualTo(recovered);
    }
}

package dev.quorate.internal.metadata;

import static dev.quorate.internal.metadata.Samples.appliedAt;
import static dev.quorate.internal.metadata.Samples.codeAt;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.metadata.rules.SettingRules;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What users have deleted frees its quota in group 0.
class LeftoversTest {
    private MetadataState state =
            Samples.applied(
                    MetadataState.EMPTY,
                    Founding.batch(
                            Samples.CLUSTER,
                            List.of(
                                    Samples.node(1)
                                            .withWire(new VersionRange(1, ClusterVersion.V4))),
                            1,
                            1));

    @Test
    void aBarrierIsRemovedOnlyAfterItsLastMember() {
        for (int i = 0; i < 300; i++) {
            put(Leftovers.BARRIER, "passed" + i, "");
        }
        List<RegistryKey> used =
                List.of(
                        put(Leftovers.BARRIER, "open", ""),
                        put(Leftovers.BARRIER, "open", "slow"),
                        put(Leftovers.BARRIER, "waiting", "first"),
                        put("sequence", "ids", ""));

        Leftovers.removals(state.view()).forEach(this::apply);

        assertThat(state.view().registry().values().stream().map(RegistryValue::key))
                .isEqualTo(used);
    }

    @Test
    void aBarrierThatHasOpenedAgainStays() {
        put(Leftovers.BARRIER, "b", "");
        MetadataEntry late = Leftovers.removals(state.view()).getFirst();
        put(Leftovers.BARRIER, "b", "");

        assertThat(codeAt(state, 1_000, late)).isEqualTo(MetadataOutcome.Code.STALE);
    }

    @Test
    void deletedSettingsAreDroppedWithTheirVersions() {
        var used = state.view().settings();
        fillSettings();

        Leftovers.removals(state.view()).forEach(this::apply);

        assertThat(state.view().settings()).isEqualTo(used);
        assertThat(state.view().registry().values()).isEmpty();
    }

    @Test
    void anOversizedValueIsRejectedAndDoesNotStopGroupZero() {
        Bytes large = Bytes.wrap(new byte[RegistryValue.BYTES_MAX + 1]);
        MetadataEntry put =
                new RegistryChange.Put(
                        new RegistryKey("election", "e", "m"), large, null, RegistryChange.ANY);

        assertThat(codeAt(state, 1_000, put)).isEqualTo(MetadataOutcome.Code.INVALID);
    }

    private void fillSettings() {
        for (int i = state.view().settings().size(); i < ClusterSettings.COUNT_MAX; i++) {
            put(SettingRules.SETTING, "user" + i, "");
            apply(new MetadataEntry.SetClusterSetting("user" + i, ""));
        }
    }

    private RegistryKey put(String kind, String name, String member) {
        RegistryKey key = new RegistryKey(kind, name, member);
        apply(new RegistryChange.Put(key, Bytes.EMPTY, null, RegistryChange.ANY));
        return key;
    }

    private void apply(MetadataEntry entry) {
        state = appliedAt(state, 1_000, entry);
    }
}

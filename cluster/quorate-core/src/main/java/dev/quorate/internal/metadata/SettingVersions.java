package dev.quorate.internal.metadata;

import dev.quorate.internal.metadata.rules.SettingRules;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import java.util.List;

/// Versions of settings, for compare-and-set. The entry of a setting has no condition, but that of
/// the registry has one.
public final class SettingVersions {
    private SettingVersions() {}

    /// The version of a setting; [RegistryChange#ABSENT] if it has none.
    public static long of(String name, MetadataView view) {
        RegistryValue value = view.registry().value(keyOf(name));
        return value == null ? RegistryChange.ABSENT : value.changedIndex();
    }

    /// The entry that gives a setting a new version.
    ///
    /// @param expected the present version, or [RegistryChange#ANY]
    public static MetadataEntry renewal(String name, long expected) {
        return new RegistryChange.Put(keyOf(name), Bytes.EMPTY, /* owner= */ null, expected);
    }

    /// The change together with a [#renewal] of its setting.
    public static MetadataEntry versioned(MetadataEntry.SetClusterSetting change, long expected) {
        return new MetadataEntry.Batch(List.of(renewal(change.key(), expected), change));
    }

    private static RegistryKey keyOf(String name) {
        return new RegistryKey(SettingRules.SETTING, name, "");
    }
}

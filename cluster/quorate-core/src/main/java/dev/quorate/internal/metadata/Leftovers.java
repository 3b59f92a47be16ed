package dev.quorate.internal.metadata;

import dev.quorate.internal.metadata.rules.SettingRules;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import java.util.ArrayList;
import java.util.List;

/// Finds what remains in group 0 of barriers that were passed and of settings that were deleted.
/// The leader of group 0 proposes its removal, so it does not matter which node or release left it.
public final class Leftovers {
    /// Kind of the registry values of barriers. The one without a member names those that may pass.
    public static final String BARRIER = "barrier";

    private static final int REMOVALS_MAX = 2_048;
    private static final int BATCH_MAX = 128;

    private Leftovers() {}

    /// The entries that free space. A pure function of the view: they may be proposed repeatedly.
    public static List<MetadataEntry> removals(MetadataView view) {
        RegistryTable registry = view.registry();
        List<MetadataEntry> passed = new ArrayList<>();
        for (RegistryValue value : registry.valuesOf(BARRIER)) {
            if (passed.size() < REMOVALS_MAX
                    && value.key().member().isEmpty()
                    && registry.valuesOf(BARRIER, value.key().name()).size() == 1) {
                // rejected if the barrier opens again meanwhile
                passed.add(new RegistryChange.Remove(value.key(), value.changedIndex()));
            }
        }
        List<MetadataEntry> entries = new ArrayList<>();
        for (int from = 0; from < passed.size(); from += BATCH_MAX) {
            entries.add(
                    new MetadataEntry.Batch(
                            passed.subList(from, Math.min(passed.size(), from + BATCH_MAX))));
        }
        if (areSettingsDue(view)) {
            entries.add(new MetadataEntry.DropUnusedSettings());
        }
        return entries;
    }

    /// Whether [MetadataEntry.DropUnusedSettings] should be proposed: half of the quota is taken,
    /// and some of it can be freed.
    public static boolean areSettingsDue(MetadataView view) {
        return view.settings().size() >= ClusterSettings.COUNT_MAX / 2
                && view.settings().entrySet().stream()
                        .anyMatch(setting -> SettingRules.isUnused(setting, view.routing()));
    }
}

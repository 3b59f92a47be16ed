package dev.quorate.internal.metadata.rules;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The rules for the removal of unused settings.
///
/// Once half of the quota is taken, `DropUnusedSettings` frees deleted settings and users, and the
/// constraints of removed groups.
public final class SettingRules {
    /// Kind of the registry values that serve as the versions of settings.
    public static final String SETTING = "setting";

    private SettingRules() {}

    /// The settings without the unused ones; removes the versions of those from the draft.
    static SortedMap<String, String> dropUnused(
            MetadataDraft draft, SortedMap<String, String> settings) {
        SortedMap<String, String> used = new TreeMap<>(settings);
        used.entrySet().removeIf(setting -> isUnused(setting, draft.routing));
        for (RegistryValue version : draft.registry.valuesOf(SETTING)) {
            if (!used.containsKey(version.key().name())) {
                draft.registry = draft.registry.without(version.key());
            }
        }
        return used;
    }

    /// Whether a setting is empty, or has the constraints of a removed group.
    public static boolean isUnused(Map.Entry<String, String> setting, RoutingTable routing) {
        String prefix = ClusterSettings.CONSTRAINTS + ".";
        if (setting.getValue().isEmpty()) {
            return true;
        }
        if (!setting.getKey().startsWith(prefix)) {
            return false;
        }
        String group = setting.getKey().substring(prefix.length());
        return group.matches("[0-9]{1,9}") && routing.isRemoved(new GroupId(Long.parseLong(group)));
    }
}

package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.SettingVersions;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.types.Unicode;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.SetClusterSetting;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.node.RejectedException;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Settings of the whole cluster: short texts that every node has in memory, and can watch.
/// Thread-safe.
///
/// Names that begin with `cluster.` belong to Quorate, which checks their values.
public final class SharedSettings {

    private final GroupZero zero;
    private final MetadataClient metadata;

    private final Observed<SortedMap<String, String>> all;

    /// Used by [dev.quorate.node.Quorate].
    public SharedSettings(GroupZero zero, NodeBoot self, Observed.Changes changes) {
        this(
                zero,
                new MetadataClient(zero, self),
                new Observed<>(() -> zero.view().settings(), changes));
    }

    private SharedSettings(
            GroupZero zero, MetadataClient metadata, Observed<SortedMap<String, String>> all) {
        this.zero = zero;
        this.metadata = metadata;
        this.all = all;
    }

    /// The same settings, with another limit than 25 seconds for calls that have no parameter for
    /// it.
    public SharedSettings within(Duration limit) {
        return new SharedSettings(zero, metadata.within(limit), all);
    }

    /// All settings by name, as far as this node has seen.
    public Observed<SortedMap<String, String>> all() {
        return all;
    }

    /// Waits until this node has every change that was made before the call, on any node. Without
    /// this, a node that has restarted or is cut off may have old values.
    ///
    /// @return false if group 0 has not confirmed that in time
    public boolean confirm(Duration limit) {
        return metadata.confirm(limit);
    }

    /// Names the missing voters of group 0, if [#confirm] has last failed for lack of them;
    /// otherwise empty.
    public String lostQuorum() {
        return zero.lostQuorum();
    }

    /// The value of a setting; empty if it was never set.
    public String get(String name) {
        return all.now().getOrDefault(name, "");
    }

    /// Changes a setting. Blocks until this node has the new value.
    ///
    /// @param name at most 128 characters
    /// @param value at most 4,096 characters; empty deletes the setting, which [#all] may still
    ///   list
    /// @throws RejectedException if the value is not allowed, or there are too many settings
    /// @throws UnknownException if group 0 does not answer in time
    public void set(String name, String value) {
        requireUnicode(name, value);
        MetadataClient call = metadata.forOneCall();
        makeRoom(call, name);
        SetClusterSetting change = new SetClusterSetting(name, value);
        if (!name.isEmpty() && name.length() <= RegistryKey.TEXT_LENGTH_MAX) {
            try {
                long _ = call.commit(SettingVersions.versioned(change, RegistryChange.ANY));
                return;
            } catch (RejectedException refused) {
                // a full registry must not block settings, and an invalid value is refused below
                if (refused.outcome().code() != Outcome.Code.REFUSED) {
                    throw refused;
                }
            }
        }
        long _ = call.commit(change);
    }

    private static void requireUnicode(String name, String value) {
        Unicode.require(name, "the name of a setting");
        Unicode.require(value, "the value of a setting");
    }

    /// Frees the quota of deleted settings before a new one needs it.
    private static void makeRoom(MetadataClient call, String name) {
        MetadataView view = call.view();
        if (!view.settings().containsKey(name) && Leftovers.areSettingsDue(view)) {
            long _ = call.commit(new MetadataEntry.DropUnusedSettings());
        }
    }

    /// Changes a setting if it still has a certain value. Blocks until this node has the new value.
    ///
    /// The comparison uses the current value in group 0. If several nodes replace the same value at
    /// the same time, one of them succeeds.
    ///
    /// @param before the value that the change is based on; empty for a setting that was never set
    /// @return false if the setting has another value, which this node has then
    /// @throws RejectedException as for [#set]
    /// @throws UnknownException if group 0 does not answer in time
    public boolean replace(String name, String before, String after) {
        return replace(name, before, after, _ -> true);
    }

    /// Like [#replace(String, String, String)], if the settings that the change is compared with
    /// also pass a test.
    public boolean replace(
            String name, String before, String after, Predicate<Map<String, String>> premise) {
        requireUnicode(name, after);
        return replace(metadata.forOneCall(), name, before, after, premise);
    }

    private static boolean replace(
            MetadataClient call,
            String name,
            String before,
            String after,
            Predicate<Map<String, String>> premise) {
        MetadataView view = call.current();
        if (!view.settings().getOrDefault(name, "").equals(before)
                || !premise.test(view.settings())) {
            return false;
        }
        if (before.equals(after)) {
            return true;
        }
        makeRoom(call, name);
        long seen = SettingVersions.of(name, view);
        if (seen == RegistryChange.ABSENT && !before.isEmpty()) {
            // "absent" would also match after the setting was deleted and dropped meanwhile
            long _ = call.commit(SettingVersions.renewal(name, RegistryChange.ANY));
            return replace(call, name, before, after, premise);
        }
        MetadataEntry change = SettingVersions.versioned(new SetClusterSetting(name, after), seen);
        try {
            long _ = call.commit(change);
            return true;
        } catch (RejectedException refused) {
            if (refused.outcome().retry() != Retry.NEVER
                    && SettingVersions.of(name, call.view()) != seen) {
                // the other change may have written the same value
                return replace(call, name, before, after, premise);
            }
            throw refused;
        }
    }

    /// Calls the listener with the values of one setting before and after each change; see
    /// [Observed#listen].
    public Subscription listen(String name, BiConsumer<String, String> listener) {
        return all.listen((before, after) -> {
            String old = before.getOrDefault(name, "");
            String changed = after.getOrDefault(name, "");
            if (!old.equals(changed)) {
                listener.accept(old, changed);
            }
        });
    }
}

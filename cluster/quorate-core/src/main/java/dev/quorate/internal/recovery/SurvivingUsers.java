package dev.quorate.internal.recovery;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.raft.Entry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The users in the surviving metadata, named `admin:NAME` and `redis:NAME`. Group 0 may have lost
/// their removal or a new password, so a recovery can revoke them before any node starts. Pure.
public final class SurvivingUsers {
    /// Precedes the names of Redis users.
    public static final String REDIS = RevivedUsers.REDIS;

    /// The user that exists even if it is not stored.
    public static final String DEFAULT = REDIS + "default";

    private static final String ADMIN = RevivedUsers.ADMIN;

    private final MetadataState metadata;
    private final SortedMap<String, String> stored = new TreeMap<>();

    SurvivingUsers(MetadataState metadata) {
        this.metadata = metadata;
        metadata.view()
                .settings()
                .forEach((setting, value) -> {
                    String name = RevivedUsers.userOf(setting);
                    if (name != null && !value.isEmpty()) {
                        stored.put(name, value);
                    }
                });
    }

    public static SurvivingUsers of(Survivors survivors) {
        return new SurvivingUsers(RecoveryPlanner.metadataOf(survivors));
    }

    /// All names, with [#DEFAULT].
    public NavigableSet<String> names() {
        NavigableSet<String> names = new TreeSet<>(stored.keySet());
        names.add(DEFAULT);
        return names;
    }

    /// The rules or the role of a user, as they are stored; empty if they are not.
    public String stored(String name) {
        return stored.getOrDefault(name, "");
    }

    /// Whether a user or a password is stored.
    public boolean hasCredentials() {
        return !stored.isEmpty() || !setting(ClusterSettings.REDIS_PASSWORD).isEmpty();
    }

    /// Whether the cluster was founded before the commands `Q.*` existed (rule C5).
    public boolean predatesClientCommands() {
        return setting(ClusterSettings.FIRST_VERSION).isEmpty();
    }

    private String setting(String name) {
        return metadata.view().settings().getOrDefault(name, "");
    }

    /// The decision with further entries of group 0, which remove users. [#DEFAULT] gets new rules
    /// instead, because without rules it has the old password of a file, or none.
    ///
    /// @throws RecoveryRefused if there is no such user
    public RecoveryDecision revoke(
            RecoveryDecision decision, Collection<String> names, String defaultRules) {
        List<MetadataEntry> changes = new ArrayList<>();
        for (String name : new TreeSet<>(names)) {
            if (!name.equals(DEFAULT) && !stored.containsKey(name)) {
                throw new RecoveryRefused(
                        "the surviving nodes have no user %s; their users are %s"
                                .formatted(name, String.join(", ", names())));
            }
            changes.add(
                    new MetadataEntry.SetClusterSetting(
                            settingOf(name), name.equals(DEFAULT) ? defaultRules : ""));
        }
        return extended(decision, changes);
    }

    /// Whether the decision keeps credentials whose revocation may be lost, without a [#confirm].
    public static boolean isUnconfirmed(RecoveryDecision decision) {
        String listed = "";
        for (LogExtension extension : decision.extensions()) {
            if (extension.group().equals(GroupId.METADATA)) {
                for (MetadataEntry change : changes(extension.entries())) {
                    if (change instanceof MetadataEntry.SetClusterSetting setting
                            && setting.key().equals(RevivedUsers.SETTING)) {
                        listed = setting.value();
                    }
                }
            }
        }
        return !listed.isEmpty();
    }

    /// The decision with a further entry by which the operator confirms the remaining users.
    public RecoveryDecision confirm(RecoveryDecision decision) {
        return isUnconfirmed(decision)
                ? extended(
                        decision,
                        List.of(new MetadataEntry.SetClusterSetting(RevivedUsers.SETTING, "")))
                : decision;
    }

    private RecoveryDecision extended(RecoveryDecision decision, List<MetadataEntry> changes) {
        LogExtension zero = ofMetadata(decision);
        List<Entry> entries = new ArrayList<>(zero.entries());
        for (MetadataEntry change : changes) {
            Entry last = entries.getLast();
            entries.add(
                    new Entry(
                            last.term(),
                            last.index() + 1,
                            last.stampMicros() + 1,
                            Entry.Kind.COMMAND,
                            MetadataCodec.encode(change)));
        }
        // the limit of settings may refuse the rules of the default user
        NodeRemoval.requireAccepted(
                metadata, entries.getLast().index(), new MetadataEntry.Batch(changes(entries)));
        LogExtension longer =
                new LogExtension(zero.group(), zero.node(), zero.followers(), entries);
        return new RecoveryDecision(
                decision.plan(),
                decision.vshards(),
                decision.extensions().stream().map(one -> one.equals(zero) ? longer : one).toList(),
                decision.dropped(),
                decision.locks());
    }

    /// The users that a decision revokes.
    public static NavigableSet<String> revokedBy(RecoveryDecision decision) {
        NavigableSet<String> names = new TreeSet<>();
        for (LogExtension extension : decision.extensions()) {
            if (extension.group().equals(GroupId.METADATA)) {
                changes(extension.entries()).stream()
                        .map(change ->
                                change instanceof MetadataEntry.SetClusterSetting setting
                                        ? RevivedUsers.userOf(setting.key())
                                        : null)
                        .filter(Objects::nonNull)
                        .forEach(names::add);
            }
        }
        return names;
    }

    private static LogExtension ofMetadata(RecoveryDecision decision) {
        return decision.extensions().stream()
                .filter(one -> one.group().equals(GroupId.METADATA))
                .findFirst()
                .orElseThrow(() -> new RecoveryRefused("nothing is to be recovered"));
    }

    /// The changes in entries of group 0, without batches.
    private static List<MetadataEntry> changes(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.kind() == Entry.Kind.COMMAND)
                .map(entry -> MetadataCodec.decode(entry.payload()))
                .flatMap(change ->
                        (change instanceof MetadataEntry.Batch batch
                                        ? batch.entries()
                                        : List.of(change))
                                .stream())
                .toList();
    }

    private static String settingOf(String name) {
        return name.startsWith(ADMIN)
                ? ClusterSettings.ADMIN_USER + name.substring(ADMIN.length())
                : ClusterSettings.REDIS_USER + name.substring(REDIS.length());
    }
}

package dev.quorate.internal.metadata;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.ClusterId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Settings that this library defines, and their rules. Other settings are free text.
public final class ClusterSettings {
    /// Maximum number of data groups at founding.
    public static final int GROUPS_MAX = RoutingTable.GROUPS_MAX - 1;

    /// Identity of the cluster. Written once, by the founding batch.
    public static final String CLUSTER_ID = "cluster.id";

    /// Number of data groups that the cluster was founded with. Written once.
    public static final String GROUPS = "cluster.groups";

    /// The cluster version at the founding; absent if that was before version 5. Free text.
    public static final String FIRST_VERSION = "cluster.first-version";

    /// `compact` if the cluster was founded with all vShards in group 1; otherwise absent.
    public static final String FIRST_LAYOUT = "cluster.first-layout";

    /// Whether the cluster keeps its vShards in one group: [#COMPACT], or anything else for not.
    /// Free text.
    public static final String LAYOUT = "cluster.layout";

    /// A value of [#LAYOUT] and [#FIRST_LAYOUT].
    public static final String COMPACT = "compact";

    /// Number of replicas of each data group.
    public static final String REPLICATION_FACTOR = "cluster.replication-factor";

    /// The replication factor that an operator has chosen. Free text.
    public static final String CHOSEN_FACTOR = "cluster.chosen-factor";

    /// Whether the cluster finalizes an upgrade automatically once every node supports the new
    /// version: `auto` (also when absent) or `manual`.
    public static final String UPGRADE_FINALIZE = "cluster.upgrade-finalize";

    /// Whether replicas are moved to balance the cluster: `auto` (also when absent) or `paused`.
    public static final String PLACEMENT = "cluster.placement";

    /// Whether vShards are moved by load without a request: `auto`, or anything else for not. Free
    /// text for the rules, because stored entries have set it unchecked.
    public static final String REBALANCE = "cluster.rebalance";

    /// Conditions on the nodes that have replicas, for all groups; with a group's number after a
    /// dot, for that group. Free text like [#REBALANCE].
    public static final String CONSTRAINTS = "cluster.constraints";

    /// Conditions on the nodes that should lead. Free text like [#REBALANCE].
    public static final String LEADERS = "cluster.leaders";

    /// Prefix of the settings that hold the users of the admin interface. Free text.
    public static final String ADMIN_USER = "admin.user.";

    /// Who has `redis.password-file`, and after a space the hash of that password.
    public static final String REDIS_PASSWORD = "cluster.redis-password";

    /// The hashes of the earlier passwords of that file, separated by spaces.
    public static final String REDIS_PASSWORDS_REPLACED = "cluster.redis-password.replaced";

    /// Prefix of the settings that hold the users of the store. Free text.
    public static final String REDIS_USER = "redis.user.";

    /// Changes when a restore has replaced users. Free text.
    public static final String USERS_RESTORED = "cluster.users-restored";

    /// Maximum number of characters of a key.
    public static final int KEY_LENGTH_MAX = 128;

    /// Maximum number of characters of a value.
    public static final int VALUE_LENGTH_MAX = 4096;

    /// Maximum number of settings.
    public static final int COUNT_MAX = 1024;

    private ClusterSettings() {}

    /// Whether a name belongs to applications, and not to Quorate, whose settings include users.
    public static boolean isOfApplication(String key) {
        return Stream.of("cluster.", "admin.", "redis.", "tables.").noneMatch(key::startsWith);
    }

    /// Whether a setting defines a user or a password.
    public static boolean isCredential(String key) {
        return key.startsWith(ADMIN_USER)
                || key.startsWith(REDIS_USER)
                || key.equals(REDIS_PASSWORD)
                || key.equals(REDIS_PASSWORDS_REPLACED);
    }

    /// The reason why the setting cannot be written; null if it can.
    public static MetadataOutcome.@Nullable Rejected refusal(
            SortedMap<String, String> settings, String key, String value) {
        boolean present = settings.containsKey(key);
        if (key.equals(CLUSTER_ID) && present) {
            return new MetadataOutcome.Rejected(
                    MetadataOutcome.Code.ALREADY_FOUNDED,
                    "this cluster is already founded, with id " + settings.get(key));
        }
        boolean isFixed =
                key.equals(GROUPS)
                        || (key.equals(FIRST_LAYOUT)
                                && isFoundedSince(settings, PastFeature.COMPACT_LAYOUT));
        if (isFixed && present) {
            return invalid(key + " is written once, when the cluster is founded");
        }
        if (!present && settings.size() >= COUNT_MAX) {
            return new MetadataOutcome.Rejected(
                    MetadataOutcome.Code.LIMIT_REACHED,
                    "there are already " + COUNT_MAX + " settings: " + key + " cannot be added");
        }
        return switch (key) {
            case CLUSTER_ID ->
                    isClusterId(value) ? null : invalid(key + " is 32 hexadecimal digits");
            case GROUPS -> isNumber(value, GROUPS_MAX) ? null : invalid(key, value);
            case REPLICATION_FACTOR ->
                    isNumber(value, GroupInfo.MEMBERS_MAX) ? null : invalid(key, value);
            case UPGRADE_FINALIZE ->
                    value.equals("auto") || value.equals(Upgrade.MANUAL)
                            ? null
                            : invalid(key + " is auto or manual, not \"" + value + "\"");
            case PLACEMENT ->
                    value.equals("auto") || value.equals("paused")
                            ? null
                            : invalid(key + " is auto or paused, not \"" + value + "\"");
            default -> null;
        };
    }

    /// A copy with the setting added or replaced.
    public static SortedMap<String, String> with(
            SortedMap<String, String> settings, String key, String value) {
        TreeMap<String, String> next = new TreeMap<>(settings);
        next.put(key, value);
        return next;
    }

    private static boolean isFoundedSince(SortedMap<String, String> settings, PastFeature feature) {
        String version = settings.getOrDefault(FIRST_VERSION, "");
        return isNumber(version, Integer.MAX_VALUE) && feature.isIn(Integer.parseInt(version));
    }

    private static boolean isClusterId(String value) {
        try {
            return ClusterId.parse(value).toString().equals(value);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isNumber(String value, int max) {
        if (value.isEmpty()
                || value.length() > 9
                || !value.chars().allMatch(c -> '0' <= c && c <= '9')) {
            return false;
        }
        int number = Integer.parseInt(value);
        return number >= 1 && number <= max;
    }

    private static MetadataOutcome.Rejected invalid(String key, String value) {
        return invalid(key + " must be a whole number within its bounds, not \"" + value + "\"");
    }

    private static MetadataOutcome.Rejected invalid(String sentence) {
        return new MetadataOutcome.Rejected(MetadataOutcome.Code.INVALID, sentence);
    }
}

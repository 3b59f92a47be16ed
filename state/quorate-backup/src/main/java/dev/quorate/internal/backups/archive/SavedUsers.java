package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The Redis and admin users of a cluster at one moment, with the hashes of their passwords and
/// tokens. That includes the password from `redis.password-file`.
///
/// @param settings the cluster settings that define them
public record SavedUsers(SortedMap<String, String> settings) {
    /// All users from a time on.
    public record Since(long micros, SavedUsers users) {}

    private static final Duration CONFIRM = Duration.ofSeconds(3);

    /// The present users of a cluster.
    ///
    /// @throws BackupFailed if this node may have old ones
    public static SavedUsers confirmed(SharedSettings cluster) {
        if (!cluster.confirm(CONFIRM)) {
            throw new BackupFailed(
                    "group 0 does not confirm this node's users: take the backup on another node");
        }
        return of(cluster.all().now());
    }

    /// The users among the settings of a cluster.
    public static SavedUsers of(Map<String, String> all) {
        SortedMap<String, String> users = new TreeMap<>();
        all.forEach((name, value) -> {
            if (ClusterSettings.isCredential(name) && !value.isEmpty()) {
                users.put(name, value);
            }
        });
        String password = all.getOrDefault(ClusterSettings.REDIS_PASSWORD, "");
        if (!password.isEmpty()) {
            // a node of another cluster would remove its own number, and with it the password
            users.put(
                    ClusterSettings.REDIS_PASSWORD,
                    password.replaceFirst("^\\S*", Credentials.COPIED));
        }
        return new SavedUsers(users);
    }

    /// Decodes what [#encode] wrote.
    public static SavedUsers decode(Bytes encoded) {
        Map<String, String> users = new TreeMap<>();
        BytesReader in = new BytesReader(encoded);
        while (in.hasMore()) {
            users.put(in.bytes().toUtf8(), in.bytes().toUtf8());
        }
        return of(users);
    }

    /// The settings that an operator knows as users.
    public List<String> names() {
        return settings.keySet().stream().filter(SavedUsers::isUser).toList();
    }

    private static boolean isUser(String setting) {
        return !setting.equals(ClusterSettings.REDIS_PASSWORDS_REPLACED);
    }

    /// Encodes the users.
    public Bytes encode() {
        BytesWriter out = new BytesWriter();
        settings.forEach((name, value) -> out.bytes(Bytes.utf8(name)).bytes(Bytes.utf8(value)));
        return out.finish();
    }

    /// Adds the users to a cluster. A user who has a credential there keeps it: it is newer than
    /// the backup, and the operator may be using it for this restore. Idempotent.
    ///
    /// @param restore the number of the restore
    /// @return sentences for the operator, each after a space
    public String restoreInto(SharedSettings cluster, long restore) {
        if (settings.isEmpty()) {
            return "";
        }
        // the password that this cluster has published decides about the rules of `default`
        var _ = cluster.confirm(CONFIRM);
        List<String> kept = new ArrayList<>();
        for (String name : Credentials.restoreOrder(settings)) {
            Map<String, String> present;
            String next;
            do {
                present = cluster.all().now();
                next = new Credentials(present).restored(name, settings);
            } while (!cluster.replace(
                    name,
                    present.getOrDefault(name, ""),
                    next,
                    Credentials.publishes(new Credentials(present).publishedHash())));
            if (isUser(name) && settings.containsKey(name) && !next.equals(settings.get(name))) {
                kept.add(name);
            }
        }
        if (!cluster.get(ClusterSettings.USERS_RESTORED).equals(Long.toString(restore))) {
            cluster.set(ClusterSettings.USERS_RESTORED, Long.toString(restore));
        }
        String restored = " Users restored: %d.".formatted(names().size() - kept.size());
        return kept.isEmpty()
                ? restored
                : restored + " Kept as this cluster defines them: " + String.join(", ", kept) + ".";
    }
}

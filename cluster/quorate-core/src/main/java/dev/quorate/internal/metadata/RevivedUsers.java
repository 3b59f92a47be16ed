package dev.quorate.internal.metadata;

import dev.quorate.types.Bytes;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The users whose revocation a recovery may have lost (rule U6 of ADR 36). The recovery stores a
/// fingerprint of each credential, so a user is listed until all its old credentials are gone, or
/// an operator confirms the list. Pure.
public final class RevivedUsers {
    /// Precedes the names of Redis users.
    public static final String REDIS = "redis:";

    /// Precedes the names of the admin interface's users.
    public static final String ADMIN = "admin:";

    /// The fingerprints, without separators; empty once they are confirmed.
    public static final String SETTING = "cluster.users-revived";

    /// Stands for more fingerprints than a setting holds.
    private static final String ALL = "*";

    private static final int FINGERPRINT_LENGTH = 6;

    private RevivedUsers() {}

    /// The value of [#SETTING] for all present credentials; empty if there are none.
    ///
    /// @param servesRedis whether some node has a Redis listener. An open user `default` then
    ///   counts, because its first password may be lost
    public static String of(Map<String, String> stored, boolean servesRedis) {
        Map<String, String> settings = servesRedis ? withOpenDefault(stored) : stored;
        String all =
                settings.keySet().stream()
                        .flatMap(name -> fingerprints(name, settings))
                        .collect(Collectors.joining());
        return all.length() > ClusterSettings.VALUE_LENGTH_MAX ? ALL : all;
    }

    /// The users that still have an unconfirmed credential, as `admin:NAME` and `redis:NAME`.
    public static List<String> in(Map<String, String> all) {
        String stored = all.getOrDefault(SETTING, "");
        if (stored.isEmpty()) {
            return List.of();
        }
        Map<String, String> settings = withOpenDefault(all);
        Set<String> old = new HashSet<>();
        for (int end = FINGERPRINT_LENGTH; end <= stored.length(); end += FINGERPRINT_LENGTH) {
            old.add(stored.substring(end - FINGERPRINT_LENGTH, end));
        }
        return settings.keySet().stream()
                .filter(name ->
                        fingerprints(name, settings)
                                .anyMatch(one -> stored.equals(ALL) || old.contains(one)))
                .map(name -> Objects.requireNonNull(userOf(name)))
                .toList();
    }

    /// Without rules and without a published password, `default` admits all clients.
    private static Map<String, String> withOpenDefault(Map<String, String> settings) {
        if (!settings.getOrDefault(Credentials.DEFAULT_USER, "").isEmpty()
                || !new Credentials(settings).publishedHash().isEmpty()) {
            return settings;
        }
        Map<String, String> all = new TreeMap<>(settings);
        all.put(
                Credentials.DEFAULT_USER,
                Credentials.initialRules(/* predatesClientCommands= */ false));
        return all;
    }

    /// The user that a setting defines; null for another setting.
    public static @Nullable String userOf(String setting) {
        if (setting.startsWith(ClusterSettings.ADMIN_USER)) {
            return ADMIN + setting.substring(ClusterSettings.ADMIN_USER.length());
        }
        return setting.startsWith(ClusterSettings.REDIS_USER)
                ? REDIS + setting.substring(ClusterSettings.REDIS_USER.length())
                : null;
    }

    private static Stream<String> fingerprints(String name, Map<String, String> settings) {
        String value = settings.getOrDefault(name, "");
        if (userOf(name) == null || value.isEmpty()) {
            return Stream.empty();
        }
        List<String> rules = Credentials.words(value);
        Stream<String> credentials =
                name.startsWith(ClusterSettings.ADMIN_USER)
                        ? Stream.of(value)
                        : rules.stream()
                                .filter(Credentials::isCredential)
                                .filter(_ -> rules.contains(Credentials.ENABLED));
        return credentials.map(one ->
                Credentials.hashOf(Bytes.utf8(name + " " + one)).substring(0, FINGERPRINT_LENGTH));
    }
}

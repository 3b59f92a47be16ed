package dev.quorate.internal.admin.http;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.types.Checksums;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Users of the admin interfaces of all nodes. They are settings of the cluster, so that a change
/// has effect everywhere.
///
/// ```text
/// admin.user.NAME = ROLE sha256:HASH_OF_TOKEN  or  ROLE certificate:SUBJECT  or nothing if removed
/// ```
public final class AdminUsers {
    private static final String PREFIX = ClusterSettings.ADMIN_USER;

    private static final String TOKEN = "sha256:";
    private static final String CERTIFICATE = "certificate:";
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");
    private static final int SECRET_BYTES = 32;

    private final Store store;

    public AdminUsers(Store store) {
        this.store = store;
    }

    /// The settings of the cluster.
    public interface Store {
        /// All settings by name.
        SortedMap<String, String> all();

        /// Changes a setting if its current value in the cluster is `before`. Otherwise returns
        /// false, and [#all] has the current value.
        boolean replace(String name, String before, String after);

        /// Waits until [#all] has every earlier change; false if that cannot be confirmed.
        boolean confirm();
    }

    /// A user.
    ///
    /// @param credential `token`, or the subject of a client certificate
    public record User(String name, AdminRole role, String credential) {}

    /// A user with the credential as it is stored.
    private record Stored(String name, AdminRole role, String credential) {
        User shown() {
            return new User(
                    name,
                    role,
                    credential.startsWith(CERTIFICATE)
                            ? credential.substring(CERTIFICATE.length())
                            : "token");
        }
    }

    /// See [Store#confirm].
    boolean confirm() {
        return store.confirm();
    }

    /// All users by name.
    public List<User> all() {
        return stored().stream().map(Stored::shown).toList();
    }

    /// The Redis users that have stored rules.
    List<String> redisUsers() {
        return store.all().entrySet().stream()
                .filter(one ->
                        one.getKey().startsWith(ClusterSettings.REDIS_USER)
                                && !one.getValue().isEmpty())
                .map(one -> one.getKey().substring(ClusterSettings.REDIS_USER.length()))
                .toList();
    }

    /// See [RevivedUsers#in].
    List<String> unconfirmed() {
        return RevivedUsers.in(store.all());
    }

    private List<Stored> stored() {
        List<Stored> users = new ArrayList<>();
        store.all()
                .tailMap(PREFIX)
                .forEach((key, value) -> {
                    String[] parts = value.split(" ", 2);
                    AdminRole role = role(parts[0]);
                    if (key.startsWith(PREFIX) && parts.length == 2 && role != null) {
                        users.add(new Stored(key.substring(PREFIX.length()), role, parts[1]));
                    }
                });
        return users;
    }

    private static @Nullable AdminRole role(String text) {
        for (AdminRole role : AdminRole.values()) {
            if (role.name().equalsIgnoreCase(text)) {
                return role;
            }
        }
        return null;
    }

    /// The user with this token, or null.
    @Nullable User withToken(String token) {
        String credential = TOKEN + hash(token);
        return stored().stream()
                .filter(user -> user.credential().equals(credential))
                .map(Stored::shown)
                .findFirst()
                .orElse(null);
    }

    /// The user with a verified client certificate for this subject, or null.
    @Nullable User withCertificate(Principal subject) {
        return stored().stream()
                .filter(user -> user.credential().startsWith(CERTIFICATE))
                .map(Stored::shown)
                .filter(user -> new X500Principal(user.credential()).equals(subject))
                .findFirst()
                .orElse(null);
    }

    /// Adds a user who has a token.
    ///
    /// @return the token, which is not stored
    /// @throws IllegalArgumentException if the name is not allowed or taken
    String add(String name, AdminRole role) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        String token = HexFormat.of().formatHex(random);
        add(name, role, TOKEN + hash(token));
        return token;
    }

    /// Adds a user who has a client certificate.
    ///
    /// @param subject of the certificate, such as `CN=alice,O=Example`
    /// @throws IllegalArgumentException if the name or the subject is invalid or taken
    void addWithCertificate(String name, AdminRole role, String subject) {
        X500Principal parsed = new X500Principal(subject);
        User other = withCertificate(parsed);
        if (other != null && !other.name().equals(name)) {
            throw new IllegalArgumentException(
                    "The user %s already has the subject %s: remove that user first."
                            .formatted(other.name(), other.credential()));
        }
        add(name, role, CERTIFICATE + parsed.getName());
    }

    private void add(String name, AdminRole role, String credential) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "A user's name has 1 to 64 letters, digits, dots, hyphens and underscores.");
        }
        if (!store.replace(PREFIX + name, "", role.text() + " " + credential)) {
            throw new IllegalArgumentException(
                    "There is already a user " + name + ": remove it first.");
        }
    }

    /// Removes a user.
    ///
    /// @throws IllegalArgumentException if there is none of this name
    void remove(String name) {
        String before = "";
        if (NAME.matcher(name).matches()) {
            do {
                before = store.all().getOrDefault(PREFIX + name, "");
            } while (!store.replace(PREFIX + name, before, ""));
        }
        if (before.isEmpty()) {
            throw new IllegalArgumentException("There is no user " + name + ".");
        }
    }

    private static String hash(String token) {
        byte[] bytes = token.getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(Checksums.newSha256().digest(bytes));
    }
}

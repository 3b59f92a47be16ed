package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.handler.ConnectionCommands;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// The rules of Redis users as the cluster stores them, for commands that work on stopped nodes.
public final class StoredRules {
    private static final List<Bytes> CHANGE_OF_A_USER =
            Stream.of("acl", "setuser", "name").map(Bytes::utf8).toList();

    private StoredRules() {}

    /// The rights that the user `default` has at first, with a password.
    ///
    /// @param predatesClientCommands whether the cluster is older than the commands `Q.*`
    public static String ofDefaultUser(String password, boolean predatesClientCommands) {
        return Credentials.beforeChange(
                "",
                Credentials.initialRules(predatesClientCommands),
                "",
                Credentials.hashOf(Bytes.utf8(password)));
    }

    /// Whether a user with these rules can log in and run `ACL SETUSER`.
    public static boolean mayChangeUsers(String stored) {
        try {
            AccessRules rules = AccessRules.parse(stored);
            rules.check(ConnectionCommands.ACL.spec(), CHANGE_OF_A_USER, ClusterVersion.LATEST);
            return rules.isEnabled() && (rules.hasNoPassword() || !rules.passwords().isEmpty());
        } catch (RefusedException _) {
            return false;
        }
    }
}

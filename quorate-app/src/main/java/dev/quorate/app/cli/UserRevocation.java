package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.listener.server.StoredRules;
import dev.quorate.internal.recovery.SurvivingUsers;
import dev.quorate.node.recovery.ClusterRecovery;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// The users that `quorate recover` revokes, because group 0 may have lost their removal or a new
/// password.
final class UserRevocation {
    private static final int PASSWORD_BYTES = 32;
    private static final String UNDECIDED =
            "Nothing was changed: a new password or the removal of a user may be lost. Name the"
                    + " users to revoke with --revoke-users, or all or none.";

    @Option(
            names = "--revoke-users",
            paramLabel = "NAMES",
            description =
                    "Users to remove before any node starts, such as admin:amy,redis:app, or all or"
                        + " none. redis:default gets a new password instead. Required if group 0"
                        + " may lack entries, unless a terminal can ask.")
    private List<String> given = new ArrayList<>();

    /// A recovery with its revocations.
    ///
    /// @param lines what the operator must be told before the first change
    record Decided(ClusterRecovery recovery, List<String> lines) {}

    /// The warning for a recovery in which group 0 may lack entries.
    static String warning(SurvivingUsers users) {
        return "Warning: users and passwords that were revoked recently may be valid again."
                + " The surviving nodes have the users "
                + String.join(", ", users.names())
                + (users.hasCredentials() ? "." : " (without a password).")
                + " Name with --revoke-users those that were removed or changed since these nodes"
                + " lost contact with the others: `none` if there are none, or `all` if you cannot"
                + " tell.";
    }

    boolean isGiven() {
        return !given.isEmpty();
    }

    /// Whether the option asks only for a new password of the Redis user `default`.
    boolean namesOnlyDefault() {
        return given.equals(List.of(SurvivingUsers.DEFAULT));
    }

    /// Whether the option is missing although a revocation may be lost. That includes the first
    /// password, so it also holds if the survivors have no credential.
    boolean isMissing(boolean mayLackMetadata) {
        return !isGiven() && mayLackMetadata;
    }

    /// Checks the option as [#decide] does, and says what it would do.
    List<String> preview(ClusterRecovery recovery) {
        if (!isGiven()) {
            return List.of();
        }
        NavigableSet<String> names = names(recovery.users(), given);
        var _ = revoking(recovery, names, "unused");
        return lines(names, "a new password.");
    }

    /// Adds the users of the option to a recovery, or else those that the operator enters.
    ///
    /// @throws CommandFailure if neither decides, or that would leave no way to manage the Redis
    ///   users
    Decided decide(ClusterRecovery recovery, boolean mayLackMetadata, Confirmation confirmation) {
        if (recovery.isBegun()) {
            return continued(
                    recovery, isGiven() ? names(recovery.users(), given) : new TreeSet<>());
        }
        SurvivingUsers users = recovery.users();
        List<String> answers = given;
        if (isMissing(mayLackMetadata)) {
            answers =
                    List.of(
                            confirmation
                                    .ask("Users to revoke (names as listed above, all or none):")
                                    .orElseThrow(() -> new CommandFailure(UNDECIDED)));
        }
        NavigableSet<String> names = names(users, answers);
        if (answers.isEmpty()) {
            return new Decided(recovery, List.of());
        }
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        return new Decided(
                revoking(recovery, names, password), lines(names, "the password " + password));
    }

    private static ClusterRecovery revoking(
            ClusterRecovery recovery, Set<String> names, String password) {
        SurvivingUsers users = recovery.users();
        ClusterRecovery revoking =
                recovery.revoking(
                        names, StoredRules.ofDefaultUser(password, users.predatesClientCommands()));
        requireManager(users, names);
        return revoking;
    }

    /// The decision of an interrupted recovery cannot change, because a part of it is written.
    private static Decided continued(ClusterRecovery recovery, NavigableSet<String> names) {
        NavigableSet<String> revoked = SurvivingUsers.revokedBy(recovery.decision());
        names.removeAll(revoked);
        if (!names.isEmpty()) {
            throw new CommandFailure(
                    "The interrupted recovery does not revoke "
                            + String.join(", ", names)
                            + ". Complete it without --revoke-users, and remove these users before"
                            + " clients can reach the nodes.");
        }
        return new Decided(
                recovery, lines(revoked, "the password that the interrupted run has printed."));
    }

    private static List<String> lines(NavigableSet<String> names, String password) {
        return names.stream()
                .map(name ->
                        name.equals(SurvivingUsers.DEFAULT)
                                ? "The user "
                                        + name
                                        + " will be enabled, with all rights and "
                                        + password
                                : "The user " + name + " will be removed.")
                .toList();
    }

    /// The names in lists that commas or spaces separate. A Redis user's name may contain commas.
    private static NavigableSet<String> names(SurvivingUsers users, List<String> lists) {
        NavigableSet<String> known = users.names();
        NavigableSet<String> names = new TreeSet<>();
        lists.stream()
                .flatMap(list -> Stream.of(list.split("\\s+", -1)))
                .flatMap(word ->
                        known.contains(word) ? Stream.of(word) : Stream.of(word.split(",", -1)))
                .filter(name -> !name.isEmpty())
                .forEach(names::add);
        if (names.isEmpty() && !lists.isEmpty()) {
            throw new CommandFailure(
                    "Nothing was changed: name the users to revoke, or all or none.");
        }
        return switch (String.join(",", names).toLowerCase(Locale.ROOT)) {
            case "all" -> known;
            case "none" -> new TreeSet<>();
            default -> names;
        };
    }

    /// Only a Redis user can create Redis users.
    private static void requireManager(SurvivingUsers users, Set<String> revoked) {
        boolean isLeft =
                revoked.contains(SurvivingUsers.DEFAULT)
                        || revoked.stream().noneMatch(name -> name.startsWith(SurvivingUsers.REDIS))
                        || users.stored(SurvivingUsers.DEFAULT).isEmpty()
                        || users.names().stream()
                                .filter(name -> name.startsWith(SurvivingUsers.REDIS))
                                .filter(name -> !revoked.contains(name))
                                .anyMatch(name -> StoredRules.mayChangeUsers(users.stored(name)));
        if (!isLeft) {
            throw new CommandFailure(
                    "Nothing was changed: no remaining Redis user may run ACL SETUSER. Also revoke"
                            + " redis:default, which then gets all rights and a new password.");
        }
    }
}

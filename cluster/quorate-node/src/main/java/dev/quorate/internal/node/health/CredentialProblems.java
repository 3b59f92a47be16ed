package dev.quorate.internal.node.health;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.metadata.MetadataView;
import java.util.ArrayList;
import java.util.List;

/// The credentials that differ from what the operator has configured or revoked. Pure.
final class CredentialProblems {
    private static final String PASSWORD_FILE = "redis.password-file";

    private static final String RESET =
            "Run `quorate user reset-default --keep-rights`, which makes the file's password the"
                + " only one. If that password was revoked, put a new one into the file first, and"
                + " restart the nodes. Or remove that setting from all nodes, and restart them.";

    private CredentialProblems() {}

    static List<Problem> of(MetadataView view) {
        List<Problem> all = new ArrayList<>();
        // the nodes of a standby cannot publish their files, and its users are those of its source
        Credentials.Standing standing =
                ClosedState.in(view) instanceof StandbyState
                        ? Credentials.Standing.NOT_CONFIGURED
                        : new Credentials(view.settings()).standing(view.topology().nodes());
        switch (standing) {
            case OPEN ->
                    all.add(
                            Problem.Kind.SECURITY_DIFFERS.critical(
                                    PASSWORD_FILE,
                                    "Clients need no password although redis.password-file is set:"
                                            + " the Redis user default has the rule nopass.",
                                    RESET));
            case REPLACED ->
                    all.add(
                            Problem.Kind.SECURITY_DIFFERS.warning(
                                    PASSWORD_FILE,
                                    "The password in redis.password-file is not in force: the rules"
                                            + " of the Redis user default do not have it.",
                                    RESET));
            case NOT_CONFIGURED, IN_FORCE, DISABLED -> {}
        }
        List<String> revived = RevivedUsers.in(view.settings());
        if (!revived.isEmpty()) {
            all.add(
                    Problem.Kind.SECURITY_DIFFERS.critical(
                            "users",
                            "The recovery may have lost the removal or a new password of these users: %s."
                                    .formatted(Evidence.names(revived)),
                            "`quorate user list` marks them. Remove those that were revoked with"
                                    + " `quorate user remove NAME`, or replace their passwords;"
                                    + " redis:default may have none now, and gets one with `quorate"
                                    + " user reset-default --keep-rights`. Then run `quorate user"
                                    + " confirm`."));
        }
        return all;
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRequests.UserDetails;
import dev.quorate.internal.admin.http.AdminRole;
import dev.quorate.internal.admin.http.AdminUsers.User;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.UsersService;
import dev.quorate.internal.admin.http.UsersService.NewUser;
import dev.quorate.internal.metadata.RevivedUsers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate user`: users of the admin interfaces.
@Command(
        name = "user",
        description =
                "Manages the users of the admin interfaces, and removes or resets Redis users. ACL"
                        + " SETUSER adds those.",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.ListUsers.class,
            UserCommand.Remove.class,
            UserCommand.ResetDefault.class,
            UserCommand.Confirm.class
        })
public final class UserCommand {
    private UserCommand() {}

    /// `quorate user add`.
    @Command(
            name = "add",
            description = {
                "Adds a user and prints the user's token: it cannot be shown again.",
                "Commands take the token from QUORATE_ADMIN_TOKEN, browsers as password.",
            })
    static final class Add implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        @Option(
                names = "--role",
                required = true,
                paramLabel = "ROLE",
                description = "viewer, operator or admin.")
        private AdminRole role = AdminRole.VIEWER;

        @Option(
                names = "--certificate",
                paramLabel = "SUBJECT",
                description =
                        "Subject of the user's client certificate, such as CN=alice, instead of a"
                                + " token.")
        private @Nullable String certificate;

        @Override
        public Integer call() {
            UserDetails body = new UserDetails(name, role, certificate);
            NewUser made =
                    options.first(
                            (client, endpoint) -> client.call(endpoint, AdminApi.USER_ADD, body));
            options.print(
                    made,
                    made.token().isEmpty()
                            ? "The user " + made.name() + " was added.\n"
                            : made.token() + "\n");
            return 0;
        }
    }

    /// `quorate user list`.
    @Command(name = "list", description = "Lists users, their roles and kinds of credentials.")
    static final class ListUsers implements Callable<Integer> {
        private static final String UNCONFIRMED = " (unconfirmed since the recovery)";

        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            UsersService.UsersDocument all =
                    options.first((client, endpoint) -> client.call(endpoint, AdminApi.USERS));
            List<String> unconfirmed = all.unconfirmed();
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("USER", "ROLE", "CREDENTIAL"));
            for (User user : all.users()) {
                String mark =
                        unconfirmed.contains(RevivedUsers.ADMIN + user.name()) ? UNCONFIRMED : "";
                rows.add(List.of(user.name(), user.role().text(), user.credential() + mark));
            }
            Set<String> redisUsers = new TreeSet<>(all.redisUsers());
            if (unconfirmed.contains(RevivedUsers.REDIS + "default")) {
                redisUsers.add("default"); // it exists without stored rules, too
            }
            for (String name : redisUsers) {
                String mark = unconfirmed.contains(RevivedUsers.REDIS + name) ? UNCONFIRMED : "";
                rows.add(List.of(RevivedUsers.REDIS + name, "-", "see ACL GETUSER" + mark));
            }
            options.print(all.users(), SecurityTables.table(rows));
            return 0;
        }
    }

    /// `quorate user remove`.
    @Command(name = "remove", description = "Removes a user.")
    static final class Remove implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NAME",
                description = "The user's name; redis:NAME for a Redis user.")
        private String name = "";

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require("Remove the user %s?".formatted(name));
            Done done = options.first(this::remove);
            options.print(done, done.done() + "\n");
            return 0;
        }

        private Done remove(AdminClient client, AdminClient.AdminEndpoint endpoint)
                throws IOException {
            if (name.startsWith(RevivedUsers.REDIS)) {
                var body =
                        new AdminRequests.RedisUserName(
                                name.substring(RevivedUsers.REDIS.length()));
                return client.call(endpoint, AdminApi.REDIS_USER_REMOVE, body);
            }
            return client.call(
                    endpoint,
                    AdminApi.USER_REMOVE.at(name.replaceFirst("^" + RevivedUsers.ADMIN, "")));
        }
    }

    /// `quorate user reset-default`.
    @Command(
            name = "reset-default",
            description = {
                "Enables the Redis user default with all rights, for example after the last Redis"
                        + " administrator was lost.",
                "Its only password is then that of redis.password-file, or else a new one, which is"
                        + " printed once. Clients that have logged in must connect again.",
            })
    static final class ResetDefault implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Option(
                names = "--keep-rights",
                description = "Leaves the user's commands, keys and channels as they are.")
        private boolean keepsRights;

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require("Reset the Redis user default? Its other passwords end.");
            var body = new AdminRequests.DefaultUserReset(keepsRights);
            UsersService.ResetUser reset =
                    options.first((client, endpoint) ->
                            client.call(endpoint, AdminApi.DEFAULT_USER_RESET, body));
            options.print(
                    reset,
                    reset.password().isEmpty()
                            ? "The Redis user default has the password that was in"
                                    + " redis.password-file at the last start of a node.\n"
                            : reset.password() + "\n");
            return 0;
        }
    }

    /// `quorate user confirm`.
    @Command(
            name = "confirm",
            description = "Confirms that the users that a recovery has kept are still wanted.")
    static final class Confirm implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            Done done =
                    options.first(
                            (client, endpoint) -> client.call(endpoint, AdminApi.USERS_CONFIRM));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }
}

package dev.quorate.app.cli;

import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminRequests.UserDetails;
import dev.quorate.admin.http.AdminRole;
import dev.quorate.admin.http.AdminUsers.User;
import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.admin.http.UsersService.NewUser;
import dev.quorate.app.output.SecurityTables;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate user`: users of the admin interfaces.
@Command(
        name = "user",
        description = "Adds, lists and removes users of the admin interfaces of all nodes.",
        subcommands = {
            UserCommand.Add.class,
            UserCommand.ListUsers.class,
            UserCommand.Remove.class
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
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            List<User> users =
                    options.first((client, endpoint) -> client.call(endpoint, AdminApi.USERS))
                            .users();
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("USER", "ROLE", "CREDENTIAL"));
            for (User user : users) {
                rows.add(List.of(user.name(), user.role().text(), user.credential()));
            }
            options.print(users, SecurityTables.table(rows));
            return 0;
        }
    }

    /// `quorate user remove`.
    @Command(name = "remove", description = "Removes a user.")
    static final class Remove implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "NAME", description = "The user's name.")
        private String name = "";

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require("Remove the user %s?".formatted(name));
            Done done =
                    options.first((client, endpoint) ->
                            client.call(endpoint, AdminApi.USER_REMOVE.at(name)));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }
}

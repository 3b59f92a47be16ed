package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.TokenRevocation;
import dev.quorate.internal.admin.http.AdminRequests.TokenValidity;
import dev.quorate.internal.admin.http.SecurityDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.SecurityDocument.NewToken;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate token`: join tokens, each of which admits one node.
@Command(
        name = "token",
        description = "Creates, lists and revokes join tokens; each admits one node.",
        subcommands = {
            TokenCommand.Create.class,
            TokenCommand.ListTokens.class,
            TokenCommand.Revoke.class,
        })
public final class TokenCommand {
    private TokenCommand() {}

    /// `quorate token create`.
    @Command(
            name = "create",
            description = {
                "Creates a join token and prints it: it cannot be shown again.",
                "It admits one node to the cluster, so treat it like a password.",
            })
    static final class Create implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Option(
                names = "--ttl",
                defaultValue = "1h",
                paramLabel = "DURATION",
                description = "How long it is valid, such as 15m or 24h (default: one hour).")
        private Duration ttl = Duration.ofHours(1);

        @Override
        public Integer call() {
            NewToken made =
                    options.first((client, endpoint) ->
                            client.call(
                                    endpoint,
                                    AdminApi.TOKEN_CREATE,
                                    new TokenValidity(ttl.toSeconds())));
            options.print(made, made.token() + "\n");
            return 0;
        }
    }

    /// `quorate token list`.
    @Command(name = "list", description = "Lists join tokens and their states.")
    static final class ListTokens implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            List<SecurityDocument.Token> tokens =
                    options.first((client, endpoint) -> client.call(endpoint, AdminApi.SECURITY))
                            .tokens();
            options.print(tokens, SecurityTables.tokens(tokens));
            return 0;
        }
    }

    /// `quorate token revoke`.
    @Command(
            name = "revoke",
            description =
                    "Revokes a join token; a node that has used it but not connected yet is"
                            + " refused.")
    static final class Revoke implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "ID", description = "The first digits of the token's id.")
        private String id = "";

        @Override
        public Integer call() {
            Done done =
                    options.first((client, endpoint) ->
                            client.call(endpoint, AdminApi.TOKEN_REVOKE, new TokenRevocation(id)));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }
}

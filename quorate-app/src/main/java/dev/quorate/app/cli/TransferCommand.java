package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.ActionResult;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate transfer`: transfers the leadership of a group to another node.
@Command(
        name = "transfer",
        description = {
            "Transfers the leadership of a group to another node. Requests in progress are"
                    + " forwarded.",
            "The group may return to its preferred leader later.",
            "Exit code 0 once the other node leads, 1 if the transfer was refused or its result is"
                    + " unknown.",
        })
public final class TransferCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            paramLabel = "GROUP",
            converter = IdConverters.OfGroup.class,
            description = "The group's number.")
    private long group;

    @Option(
            names = "--to",
            paramLabel = "NODE",
            converter = IdConverters.OfNode.class,
            description = "The new leader (default: the most suitable follower).")
    private @Nullable Long target;

    @Override
    public Integer call() throws IOException {
        ActionResult reply;
        try (AdminClient client = new AdminClient(TIMEOUT)) {
            reply = client.transfer(leader(client), group, target);
        }
        String result = reply.outcome().name().toLowerCase(Locale.ROOT);
        options.print(reply, result + ": " + reply.sentence() + System.lineSeparator());
        return reply.outcome() == ActionResult.Result.DONE ? 0 : CommandFailure.FAILED;
    }

    /// The admin interface of the group's leader, or else one that passes the request on to it.
    private AdminEndpoint leader(AdminClient client) {
        NodeReport seen = options.report(client, new ArrayList<>());
        NodeReport.Group wanted =
                seen.groups().stream().filter(one -> one.id() == group).findFirst().orElse(null);
        if (wanted == null) {
            throw new CommandFailure("There is no group " + group + " in this cluster.");
        }
        Long leader = wanted.leader();
        if (leader == null) {
            throw new CommandFailure(
                    "Group "
                            + group
                            + " has no known leader, so its leadership cannot be transferred.");
        }
        List<String> errors = new ArrayList<>();
        List<AdminEndpoint> given = options.cluster();
        for (AdminEndpoint endpoint :
                Stream.concat(given.stream(), given.stream().map(one -> one.to(leader))).toList()) {
            try {
                if (client.call(endpoint, AdminApi.STATUS).nodeId() == leader) {
                    return endpoint;
                }
            } catch (IOException | IllegalArgumentException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        throw new CommandFailure(
                "Node "
                        + leader
                        + " leads group "
                        + group
                        + ", but does not answer."
                        + (errors.isEmpty()
                                ? ""
                                : " " + String.join("; ", errors.stream().distinct().toList())));
    }
}

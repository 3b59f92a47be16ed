package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.LeaderConditions;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate groups prefer-leaders`: keeps the leaders on some nodes, such as those of one region.
@Command(
        name = "prefer-leaders",
        description = {
            "Sets the conditions that nodes should satisfy to lead groups, group 0 included;"
                    + " replaces earlier ones.",
            "Other nodes lead a group only while it has no replica on such a node that can lead. No"
                    + " replica moves for this.",
        })
final class PreferLeadersCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(paramLabel = "CONDITION", description = "Such as zone=eu; as for `constrain`.")
    private List<String> conditions = new ArrayList<>();

    @Option(names = "--none", description = "Removes the conditions.")
    private boolean none;

    @Override
    public Integer call() {
        if (none != conditions.isEmpty()) {
            throw new CommandFailure("Give either conditions, such as zone=eu, or --none.");
        }
        LeaderConditions body = new LeaderConditions(String.join(" ", conditions));
        Done done =
                options.first(
                        (client, endpoint) -> client.call(endpoint, AdminApi.PREFER_LEADERS, body));
        options.print(done, done.done() + "\n");
        return 0;
    }
}

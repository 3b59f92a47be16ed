package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.GroupConditions;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.node.config.IdText;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate groups constrain`: sets conditions on the nodes that have replicas.
@Command(
        name = "constrain",
        description = {
            "Sets the conditions that nodes with replicas of a group, or of all groups, must"
                    + " satisfy; replaces earlier ones.",
            "Replicas move until they are on such nodes. While there are too few, for example after"
                    + " a failure, other nodes have some: `quorate groups` names them.",
        })
final class ConstrainCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            index = "0",
            paramLabel = "GROUP",
            description = "A group's number, or all. A group must satisfy both.")
    private String group = "";

    @Parameters(
            index = "1..*",
            paramLabel = "CONDITION",
            description =
                    "Such as zone=a,b (one of these zones), disk!=slow or node!=4 (not that node).")
    private List<String> conditions = new ArrayList<>();

    @Option(names = "--none", description = "Removes the conditions.")
    private boolean none;

    @Override
    public Integer call() {
        if (none != conditions.isEmpty()) {
            throw new CommandFailure("Give either conditions, such as zone=a, or --none.");
        }
        Long number = null;
        if (!group.equals("all")) {
            if (!group.matches("(?i)g?\\d{1,9}")) {
                throw new CommandFailure("\"" + group + "\" is not a group's number or \"all\".");
            }
            number = IdText.GROUP.parse(group);
        }
        GroupConditions body = new GroupConditions(number, String.join(" ", conditions));
        Done done =
                options.first(
                        (client, endpoint) -> client.call(endpoint, AdminApi.CONSTRAIN, body));
        options.print(done, done.done() + "\n");
        return 0;
    }
}

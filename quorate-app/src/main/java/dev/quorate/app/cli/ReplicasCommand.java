package dev.quorate.app.cli;

import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.ReplicaCount;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `quorate groups replicas`: sets the replication factor.
@Command(
        name = "replicas",
        description = {
            "Sets the replication factor: the number of replicas of each group of data.",
            "Replicas are added or removed while clients use the groups.",
        })
final class ReplicasCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            paramLabel = "N",
            description = "At most the number of nodes. It cannot be lowered below 3.")
    private int replicas;

    @Override
    public Integer call() {
        ReplicaCount body = new ReplicaCount(replicas);
        Done done =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.REPLICAS, body));
        options.print(done, done.done() + "\n");
        return 0;
    }
}

package dev.quorate.app.cli;

import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.admin.http.NodeReport;
import dev.quorate.app.output.ClusterHealth;
import dev.quorate.app.output.ClusterHealth.Answer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `quorate health`: the problems of all nodes in one list.
@Command(
        name = "health",
        description = {
            "Asks all given nodes, and lists the problems of the cluster: nodes that are down,"
                + " groups with too few replicas, replicas that differ, full disks, certificates"
                + " that are not renewed, transactions in doubt.",
            "Exit code 0 if there is none, 3 if there are problems.",
        })
public final class HealthCommand implements Callable<Integer> {
    private static final int PROBLEMS = 3;
    // a node that hangs must not delay the report of the others for long
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() {
        List<String> errors = new ArrayList<>();
        List<AdminEndpoint> reached = new ArrayList<>();
        List<Answer> answers =
                options.all(
                        (client, node) -> {
                            NodeReport status = client.call(node, AdminApi.STATUS);
                            reached.add(node);
                            return new Answer(
                                    status,
                                    client.call(node, AdminApi.CLUSTER_INFO),
                                    client.text(node, AdminApi.METRICS));
                        },
                        errors,
                        TIMEOUT);
        errors.addAll(TransactionsCommand.problems(reached, TIMEOUT));
        ClusterHealth health = ClusterHealth.of(answers, errors, Instant.now());
        options.print(health, health.table());
        return health.problems().isEmpty() ? 0 : PROBLEMS;
    }
}

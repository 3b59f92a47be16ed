package dev.quorate.app.cli;

import dev.quorate.app.output.ClusterHealth;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.ProblemsDocument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `quorate health`: the problems of all nodes in one list.
@Command(
        name = "health",
        description = {
            "Lists the problems of the whole cluster with their remedies: nodes that are down,"
                + " groups that lack replicas or a quorum, stuck moves and restores, replicas that"
                + " differ, transactions in doubt, disks, certificates, backups, and security"
                + " settings that differ. One node is enough.",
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

        List<Map.Entry<NodeReport, ProblemsDocument>> lists = new ArrayList<>();
        options.all(
                (client, node) -> {
                    NodeReport status = client.call(node, AdminApi.STATUS);
                    lists.add(Map.entry(status, client.call(node, AdminApi.PROBLEMS)));
                    return status;
                },
                errors,
                TIMEOUT);
        ClusterHealth health = ClusterHealth.EMPTY;
        for (Map.Entry<NodeReport, ProblemsDocument> list : lists) {
            health = health.with(list.getKey(), list.getValue());
        }
        health = health.with(errors);
        options.print(health, health.table());
        return health.problems().isEmpty() ? 0 : PROBLEMS;
    }
}

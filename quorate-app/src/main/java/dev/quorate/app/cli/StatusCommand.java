package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.StatusTable;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.NodeReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate status`: shows the nodes, and which groups have a leader.
@Command(
        name = "status",
        description = {
            "Shows the nodes and groups of a cluster, as the first node that responds sees them.",
            "Exit code 0 if all nodes are up and all groups have a leader, 3 if not.",
            "Nodes on other hosts require their admin token in QUORATE_ADMIN_TOKEN.",
        })
public final class StatusCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "3m",
            paramLabel = "DURATION",
            description =
                    "Waits until all nodes are up and all groups have a leader, at most for a"
                            + " duration (default: 3m).")
    private Duration wait = Duration.ZERO;

    @Override
    public Integer call() {
        List<String> errors = new ArrayList<>();
        NodeReport report;
        try (AdminClient client = new AdminClient(TIMEOUT)) {
            report = report(client, errors);
        }
        StringBuilder table = new StringBuilder(StatusTable.of(report));
        if (!options.isJson()) {
            // each node before the one that has replied has left an error
            List<AdminEndpoint> replied =
                    options.cluster().stream().skip(errors.size()).limit(1).toList();
            TransactionsCommand.problems(replied, TIMEOUT)
                    .forEach(problem -> table.append("problem: ").append(problem).append('\n'));
        }
        errors.forEach(error -> table.append("note: ").append(error).append('\n'));
        options.print(report, table.toString());
        return isComplete(report) ? 0 : INCOMPLETE;
    }

    /// Returns the first report of a complete cluster, or the last one when the time has passed.
    ///
    /// @param errors receives the errors of nodes that did not answer the last time
    private NodeReport report(AdminClient client, List<String> errors) {
        long untilNanos = System.nanoTime() + wait.toNanos();
        while (true) {
            boolean last = System.nanoTime() - untilNanos >= 0;
            errors.clear();
            try {
                NodeReport report = options.report(client, errors);
                if (last || isComplete(report)) {
                    return report;
                }
            } catch (CommandFailure e) {
                if (last) {
                    throw e;
                }
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private static boolean isComplete(NodeReport report) {
        return report.ready()
                && report.leaderless() == 0
                && report.nodes().stream().allMatch(NodeReport.Node::linkUp);
    }
}

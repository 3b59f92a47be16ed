package dev.quorate.app.cli;

import dev.quorate.app.output.TransactionsTable;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.TransactionsDocument;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate transactions`: the locks of the whole cluster.
@Command(
        name = "transactions",
        description = {
            "Shows the transactions that hold locks, the requests that wait for them, and commits"
                + " that have not reached all their groups. Any node reports the whole cluster.",
            "Exit code 3 if a group does not reply, or keeps transactions from ending; otherwise"
                    + " 0.",
        })
public final class TransactionsCommand implements Callable<Integer> {
    private static final int PROBLEMS = 3;

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() {
        if (json) {
            options.useJson();
        }
        TransactionsDocument document =
                options.first((client, node) -> client.call(node, AdminApi.TRANSACTIONS));
        options.print(document, TransactionsTable.of(document));
        return document.problems().isEmpty() && document.unanswered().isEmpty() ? 0 : PROBLEMS;
    }

    /// The problems of transactions, for commands that report unreachable nodes themselves. Empty
    /// if no node answers.
    static List<String> problems(List<AdminEndpoint> nodes, Duration timeout) {
        try (AdminClient client = new AdminClient(timeout)) {
            for (AdminEndpoint node : nodes) {
                try {
                    return client.call(node, AdminApi.TRANSACTIONS).problems();
                } catch (IOException | IllegalArgumentException _) {
                    // the next node reports the same
                }
            }
        }
        return List.of();
    }
}

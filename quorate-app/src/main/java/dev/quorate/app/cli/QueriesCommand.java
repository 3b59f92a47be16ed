package dev.quorate.app.cli;

import dev.quorate.app.output.QueriesTable;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.QueriesService;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate queries`: the running queries of the whole cluster.
@Command(
        name = "queries",
        description = {
            "Lists the running queries over many vShards, or cancels one. Any node reports the"
                    + " whole cluster.",
            "Exit code 3 if the list lacks a node; otherwise 0."
        })
public final class QueriesCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 3;

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--cancel",
            paramLabel = "ID",
            description = "Cancels this query; its caller gets an error.")
    private @Nullable String cancel;

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() {
        if (json) {
            options.useJson();
        }
        QueriesService.QueriesDocument document =
                options.first((client, node) ->
                        cancel == null
                                ? client.call(node, AdminApi.QUERIES)
                                : client.call(
                                        node,
                                        AdminApi.QUERY_CANCEL,
                                        new AdminRequests.QuerySelection(cancel)));
        options.print(
                document,
                (cancel == null ? "" : "Query " + cancel + " is cancelled.\n")
                        + QueriesTable.of(document));
        return cancel != null || document.unanswered().isEmpty() ? 0 : INCOMPLETE;
    }
}

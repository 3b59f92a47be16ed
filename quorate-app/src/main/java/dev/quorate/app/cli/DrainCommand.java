package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.ProgressBar.Progress;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate drain`: hands over all leaderships of a node that keeps running.
@Command(
        name = "drain",
        description = {
            "Hands over all leaderships of a node for its maintenance. The node keeps running, with"
                    + " its replicas, and leads no group until `quorate drain NODE --end`, also"
                    + " after restarts.",
            "Exit code 0 once it leads no group; 1 if it cannot be drained, or the timeout has"
                    + " passed: then it still continues.",
        })
public final class DrainCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            paramLabel = "NODE",
            converter = IdConverters.OfNode.class,
            description = "The node's number.")
    private long node;

    @Option(names = "--end", description = "Ends the maintenance: the node may lead groups again.")
    private boolean ends;

    @Option(
            names = "--timeout",
            defaultValue = "1m",
            paramLabel = "DURATION",
            description = "How long to wait (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ofMinutes(1);

    private int most;

    @Override
    public Integer call() {
        var route = ends ? AdminApi.NODE_UNDRAIN : AdminApi.NODE_DRAIN;
        Done done = options.first((client, endpoint) -> client.call(endpoint, route.at(node)));
        if (!ends) {
            options.await(
                    timeout,
                    this::progress,
                    "Node %d still leads groups, but continues to hand them over. See `quorate nodes`."
                            .formatted(node));
            done =
                    new Done(
                            "Node %d leads no group until `quorate drain %d --end`."
                                    .formatted(node, node));
        }
        options.print(done, done.done() + "\n");
        return 0;
    }

    private Progress progress() {
        NodesDocument document =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.NODES));
        int leads =
                document.nodes().stream()
                        .filter(one -> one.id() == node)
                        .mapToInt(NodesDocument.Node::leads)
                        .findFirst()
                        .orElseThrow(() -> new CommandFailure("Node " + node + " has left."));
        most = Math.max(most, leads);
        return new Progress(
                most - leads, most, "Groups that node %d still leads: %d".formatted(node, leads));
    }
}

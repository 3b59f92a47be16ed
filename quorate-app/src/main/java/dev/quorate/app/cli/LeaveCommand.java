package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.ProgressBar.Progress;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate leave`: moves a node's replicas to other nodes and removes it from the cluster.
@Command(
        name = "leave",
        aliases = "decommission",
        description = {
            "Moves a node's leadership and replicas to other nodes; once it has none, it leaves the"
                    + " cluster and stops.",
            "Exit code 0 once it has left; 1 if it cannot leave, or the timeout has passed: then it"
                    + " still continues to leave. `quorate nodes stay` cancels that.",
        })
public final class LeaveCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "NODE",
            converter = IdConverters.OfNode.class,
            description =
                    "The node's number (default: the node of --dir, or of the first address).")
    private @Nullable Long node;

    @Option(
            names = "--timeout",
            defaultValue = "10m",
            paramLabel = "DURATION",
            description = "How long to wait (default: ${DEFAULT-VALUE}).")
    private Duration timeout = Duration.ofMinutes(10);

    @Option(
            names = "--no-wait",
            negatable = true,
            description = "Starts the removal and does not wait for its end (default: --wait).")
    private boolean noWait;

    @Mixin private Confirmation confirmation = new Confirmation();

    private int most;

    @Override
    public Integer call() {
        Long asked = node;
        long leaving = asked == null ? firstNode() : asked;
        confirmation.require("Remove node %d from the cluster for good?".formatted(leaving));
        Done done =
                options.first((client, endpoint) ->
                        client.call(endpoint, AdminApi.NODE_LEAVE.at(leaving)));
        if (noWait) {
            options.print(done, done.done() + "\n");
            return 0;
        }
        options.await(
                timeout,
                () -> progress(leaving),
                "Node %d has not left yet, but continues to leave. See `quorate nodes`."
                        .formatted(leaving));
        Done gone = new Done("Node " + leaving + " has left the cluster.");
        options.print(gone, gone.done() + "\n");
        return 0;
    }

    /// Never that of a later address, or a healthy node would leave in place of one that is down.
    private long firstNode() {
        try (AdminClient client = new AdminClient()) {
            return client.call(options.endpoints().getFirst(), AdminApi.NODES).seenBy();
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure(
                    e.getMessage() + "\nName the node that should leave: quorate leave NODE.", e);
        }
    }

    private Progress progress(long leaving) {
        Optional<NodesDocument.Node> seen = find(leaving);
        int groups = seen.map(NodesDocument.Node::groups).orElse(0);
        most = Math.max(most, groups);
        // the last part is that the node leaves the cluster and stops
        return new Progress(
                seen.isEmpty() ? most + 1 : most - groups,
                most + 1,
                "Groups with a replica on node %d: %d".formatted(leaving, groups));
    }

    /// The node in the cluster's list; empty once it has left. If it no longer answers, it has
    /// stopped, and a mark in its directory shows whether that was because it has left.
    private Optional<NodesDocument.Node> find(long leaving) {
        try {
            NodesDocument document =
                    options.first((client, endpoint) -> client.call(endpoint, AdminApi.NODES));
            return document.nodes().stream().filter(one -> one.id() == leaving).findFirst();
        } catch (CommandFailure e) {
            if (options.hasLeft()) {
                return Optional.empty();
            }
            throw e;
        }
    }
}

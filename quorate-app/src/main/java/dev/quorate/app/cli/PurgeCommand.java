package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.ProgressBar;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.ErasureService.PurgeDocument;
import dev.quorate.internal.admin.http.NodesDocument;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate purge`: removes erased data from the files of all nodes.
@Command(
        name = "purge",
        description =
                "Removes erased entities from the journal, RocksDB and the indexes of every node,"
                    + " by rewriting these while the cluster serves. Backups keep the data. This"
                    + " needs the role admin.")
public final class PurgeCommand implements Callable<Integer> {
    private static final String AGAIN = " Run `quorate purge` again when all nodes are up.";

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "How long to wait; 6h by default.")
    private Duration timeout = Duration.ofHours(6);

    private final Map<Long, Long> idsByNode = new TreeMap<>();
    private final List<String> failures = new ArrayList<>();
    private List<PurgeDocument> latest = List.of();

    @Override
    public Integer call() {
        List<NodesDocument.Node> nodes =
                options.first((client, node) -> client.call(node, AdminApi.NODES)).nodes();
        for (NodesDocument.Node node : nodes) {
            if (!node.state().equals("decommissioned")) {
                ask(node.id(), AdminApi.PURGE)
                        .ifPresent(begun -> idsByNode.put(node.id(), begun.id()));
            }
        }

        options.await(
                timeout,
                this::progress,
                "The purge goes on, but this command no longer follows it.");
        if (!failures.isEmpty()) {
            throw new CommandFailure(
                    "Erased data may remain. "
                            + String.join(" ", failures)
                            + (idsByNode.isEmpty() ? "" : AGAIN));
        }
        options.print(
                latest,
                "Purged nodes: %d. Backups and the archive still have what was erased.\n"
                        .formatted(latest.size()));
        return 0;
    }

    private Optional<PurgeDocument> ask(
            long node, AdminRoute<AdminRequests.NoFields, PurgeDocument> route) {
        try {
            return Optional.of(
                    options.first((client, entry) -> client.call(entry.to(node), route)));
        } catch (CommandFailure failure) {
            failures.add("n" + node + " was not purged: " + failure.getMessage());
            return Optional.empty();
        }
    }

    private ProgressBar.Progress progress() {
        List<PurgeDocument> states = new ArrayList<>();
        idsByNode
                .keySet()
                .removeIf(node ->
                        ask(node, AdminApi.PURGE_STATUS)
                                .filter(this::isIntact)
                                .filter(states::add)
                                .isEmpty());
        latest = states;

        List<PurgeDocument> running =
                states.stream().filter(one -> one.state().equals("running")).toList();
        return new ProgressBar.Progress(
                states.size() - running.size(),
                states.size(),
                running.isEmpty()
                        ? ""
                        : "n%d waits for %s"
                                .formatted(running.getFirst().node(), running.getFirst().detail()));
    }

    /// A later purge covers this one.
    private boolean isIntact(PurgeDocument purge) {
        boolean hasRestarted = purge.id() < idsByNode.getOrDefault(purge.node(), 0L);
        if (hasRestarted || purge.state().equals("failed")) {
            failures.add(
                    "n%d was not purged: %s."
                            .formatted(
                                    purge.node(),
                                    hasRestarted ? "it has restarted" : purge.detail()));
            return false;
        }
        return true;
    }
}

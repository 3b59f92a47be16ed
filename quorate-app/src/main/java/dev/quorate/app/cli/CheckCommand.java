package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.CheckReport;
import dev.quorate.app.output.ProgressBar;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.CheckSelection;
import dev.quorate.internal.admin.http.AdminRequests.RepairSelection;
import dev.quorate.internal.admin.http.ChecksDocument;
import dev.quorate.internal.admin.http.ChecksDocument.CheckedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `quorate check`: compares the replicas of each group, and repairs them.
@Command(
        name = "check",
        description = {
            "Compares the replicas of each group at the same log index, while clients use them.",
            "Exit code 0 if all are equal, 3 if replicas differ, 4 if some could not be compared or"
                    + " repaired.",
        })
public final class CheckCommand implements Callable<Integer> {
    /// How long the command waits when only groups without a leader are left.
    private static final Duration LEADERLESS_MAX = Duration.ofSeconds(15);

    @Mixin private AdminOptions options = new AdminOptions();

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            converter = IdConverters.OfGroup.class,
            split = ",",
            description = "Only these groups. With --repair: also if no mismatch is known.")
    private List<Long> groups = new ArrayList<>();

    @ArgGroup(exclusive = false)
    private @Nullable RepairOptions repair;

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Option(
            names = "--timeout",
            defaultValue = "24h",
            paramLabel = "DURATION",
            description =
                    "How long to wait (default: ${DEFAULT-VALUE}); the cluster continues in any"
                            + " case.")
    private Duration timeout = Duration.ofDays(1);

    private ChecksDocument latest = new ChecksDocument(0, List.of());
    private long ledNanos;

    @Mixin private Confirmation confirmation = new Confirmation();

    /// Options that are given together.
    static final class RepairOptions {
        @Option(
                names = "--repair",
                required = true,
                description =
                        "Rebuilds the other replicas of the groups that are known to differ. Each"
                                + " node first saves its state in its directory replaced/.")
        boolean isRequested;

        @Option(
                names = "--from",
                required = true,
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "Id of the node whose replicas are right.")
        long from;
    }

    @Override
    public Integer call() {
        if (json) {
            options.useJson();
        }
        List<Long> repaired = List.of();
        if (repair == null) {
            latest =
                    options.first((client, node) ->
                            client.call(node, AdminApi.CHECK_START, new CheckSelection(groups)));
            groups = groups.isEmpty() ? ids(_ -> true) : groups;
        } else {
            confirmation.require(
                    "Replace the replicas that differ by those of node %d?".formatted(repair.from));
            repaired = startRepair(repair.from);
        }
        ledNanos = System.nanoTime();
        options.await(
                timeout,
                this::progress,
                "The cluster continues. `quorate health` shows the mismatches that it finds.");
        CheckReport report = new CheckReport(selected(), repaired);
        options.print(new ChecksDocument(latest.index(), report.groups()), report.table());
        return report.exitCode();
    }

    /// @return the groups that are being repaired
    private List<Long> startRepair(long from) {
        List<Long> chosen = groups;
        if (groups.isEmpty()) {
            latest = options.first((client, endpoint) -> client.call(endpoint, AdminApi.CHECKS));
            groups = ids(group -> !group.mismatches().isEmpty());
            chosen = ids(group -> !group.mismatches().isEmpty() && group.replicas().contains(from));
        }
        if (chosen.isEmpty()) {
            throw new CommandFailure(
                    groups.isEmpty()
                            ? "No replicas are known to differ. Run `quorate check` first, or name"
                                    + " groups with --group."
                            : "Node %d has no replica of the groups that differ: %s. Choose another node."
                                    .formatted(from, groups));
        }
        RepairSelection body = new RepairSelection(chosen, from);
        latest = options.first((client, node) -> client.call(node, AdminApi.CHECK_REPAIR, body));
        return chosen;
    }

    private List<Long> ids(Predicate<CheckedGroup> condition) {
        return latest.groups().stream().filter(condition).map(CheckedGroup::group).toList();
    }

    private List<CheckedGroup> selected() {
        Set<Long> wanted = Set.copyOf(groups);
        return latest.groups().stream().filter(group -> wanted.contains(group.group())).toList();
    }

    private ProgressBar.Progress progress() {
        ChecksDocument next =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.CHECKS));
        // a node that has not applied the request yet has the results of an earlier check
        if (next.index() >= latest.index()) {
            latest = next;
        }
        List<CheckedGroup> all = selected();
        List<CheckedGroup> waiting = all.stream().filter(CheckedGroup::waits).toList();
        if (waiting.stream().anyMatch(group -> group.leader() != null)) {
            ledNanos = System.nanoTime();
        }
        boolean givesUp = System.nanoTime() - ledNanos > LEADERLESS_MAX.toNanos();
        int done = all.size() - waiting.size();
        return new ProgressBar.Progress(
                givesUp ? all.size() : done,
                all.size(),
                "%d of %d groups are checked".formatted(done, all.size()));
    }
}

package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.ProgressBar.Progress;
import dev.quorate.app.output.SecurityTables;
import dev.quorate.app.output.StatusTable;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRequests.MergeTarget;
import dev.quorate.internal.admin.http.AdminRequests.MoveRange;
import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.GroupsDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate groups`: lists the groups of data, and moves vShards between them.
@Command(
        name = "groups",
        description = "Lists the groups of data; splits and merges them, and moves vShards.",
        subcommands = {
            GroupsCommand.ListGroups.class,
            GroupsCommand.Split.class,
            GroupsCommand.Merge.class,
            GroupsCommand.Move.class,
            GroupsCommand.Abort.class,
            ReplicasCommand.class,
            ConstrainCommand.class,
            PreferLeadersCommand.class,
        })
public final class GroupsCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() {
        return list(options);
    }

    private static int list(AdminOptions options) {
        GroupsDocument document =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.GROUPS));
        options.print(document, table(document));
        return 0;
    }

    /// One line per group.
    public static String table(GroupsDocument document) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "GROUP",
                        "VSHARDS",
                        "ARRIVING",
                        "LEAVING",
                        "LEADER",
                        "REPLICAS",
                        "WRITES/S",
                        "READS/S",
                        "KIB/S",
                        "CPU",
                        "P95",
                        "STORED"));
        List<GroupsDocument.Group> spare =
                document.groups().stream().filter(group -> isSpare(document, group)).toList();
        for (GroupsDocument.Group group : document.groups()) {
            if (spare.contains(group)) {
                continue;
            }
            Long leader = group.leader();
            GroupsDocument.Load load = group.load();
            List<String> row = new ArrayList<>();
            row.addAll(
                    List.of(
                            Long.toString(group.id()),
                            Integer.toString(group.vshards()),
                            count(document, move -> move.to() == group.id()),
                            count(document, move -> move.from() == group.id()),
                            leader == null ? "-" : leader.toString(),
                            String.join(
                                    ",", group.replicas().stream().map(String::valueOf).toList())));
            row.addAll(load == null ? List.of("-", "-", "-", "-", "-", "-") : columns(load));
            rows.add(row);
        }
        return SecurityTables.table(rows) + StatusTable.spareGroups(spare.size()) + notes(document);
    }

    private static String notes(GroupsDocument document) {
        StringBuilder table = new StringBuilder();
        for (GroupsDocument.Group group : document.groups()) {
            if (group.load() != null && group.load().hotVShard() != null) {
                table.append(
                        "vShard %d has most of the load of group %d: a split would not help.%n"
                                .formatted(group.load().hotVShard(), group.id()));
            }
            List<Long> misplaced = group.misplaced();
            if (misplaced != null && !misplaced.isEmpty()) {
                table.append(
                        "note: group %d has replicas on nodes %s, which do not satisfy its constraints (%s)%n"
                                .formatted(group.id(), misplaced, group.constraints()));
            }
            if (group.mergingInto() != null) {
                table.append(
                        "Group %d is removed when its vShards have moved to group %d.%n"
                                .formatted(group.id(), group.mergingInto()));
            }
        }
        Map<String, List<Long>> constrained = new TreeMap<>();
        for (GroupsDocument.Group group : document.groups()) {
            if (group.constraints() != null) {
                constrained
                        .computeIfAbsent(group.constraints(), _ -> new ArrayList<>())
                        .add(group.id());
            }
        }
        constrained.forEach((conditions, groups) ->
                table.append("Constraints of groups %s: %s%n".formatted(groups, conditions)));
        if (document.preferredLeaders() != null) {
            table.append("Preferred leaders: %s%n".formatted(document.preferredLeaders()));
        }
        return table.toString();
    }

    private static boolean isSpare(GroupsDocument document, GroupsDocument.Group group) {
        return document.hasCompactLayout()
                && group.vshards() == 0
                && document.moves().stream().noneMatch(move -> move.to() == group.id());
    }

    /// Spreads a compact cluster before a command that needs data in several groups. The node would
    /// do that too, but without showing the progress.
    static void endCompactness(AdminOptions options, Duration timeout) {
        if (groups(options).hasCompactLayout()) {
            options.errors().println("The cluster is compact, so its vShards are spread first.");
            options.errors().flush();
            awaitMoves(options, timeout, GroupsCommand::moves);
            var _ =
                    options.first((client, endpoint) ->
                            client.call(
                                    endpoint,
                                    AdminApi.LAYOUT,
                                    new AdminRequests.WantedLayout(false)));
            awaitMoves(options, timeout, GroupsCommand::moves);
        }
    }

    /// Changes the layout; fails if `--wait` ends with another one.
    static int changeLayout(AdminOptions options, WaitOptions wait, boolean isCompact) {
        // the cluster refuses a change while vShards move, as after an interrupted wait
        if (wait.waits() && moves(groups(options)) > 0) {
            awaitMoves(options, wait.timeout(), GroupsCommand::moves);
        }
        if (!change(
                options,
                wait,
                AdminApi.LAYOUT,
                new AdminRequests.WantedLayout(isCompact),
                GroupsCommand::moves)) {
            return 0;
        }
        GroupsDocument result = groups(options);
        IntSummaryStatistics sizes =
                result.groups().stream()
                        .mapToInt(GroupsDocument.Group::vshards)
                        .summaryStatistics();
        if (isCompact ? sizes.getMax() < sizes.getSum() : sizes.getMax() > sizes.getMin() + 1) {
            throw new CommandFailure(
                    "Not all vShards have arrived, or some have left again: see `quorate why`, and"
                            + " repeat the command.");
        }
        return done(
                options,
                isCompact
                        ? "One group has all vShards."
                        : "The vShards are spread over %d groups.".formatted(sizes.getCount()));
    }

    private static int moves(GroupsDocument document) {
        return document.moves().size();
    }

    private static List<String> columns(GroupsDocument.Load load) {
        Long stored = load.storedBytes();
        return List.of(
                Long.toString(load.writes()),
                Long.toString(load.reads()),
                Long.toString(Math.ceilDiv(load.bytes(), 1 << 10)),
                "%.1f%%".formatted(load.processorMicros() / 10_000.0),
                load.p95Micros() == 0 ? "-" : "%.1f ms".formatted(load.p95Micros() / 1_000.0),
                stored == null ? "-" : sizeOf(stored));
    }

    private static String sizeOf(long bytes) {
        return bytes < 10L << 20
                ? Math.ceilDiv(bytes, 1L << 10) + " KiB"
                : Math.round(bytes / 1_048_576.0) + " MiB";
    }

    private interface Choice {
        boolean has(GroupsDocument.Move move);
    }

    private static String count(GroupsDocument document, Choice choice) {
        return Long.toString(document.moves().stream().filter(choice::has).count());
    }

    /// The parts of a change that are not completed yet.
    private interface Remaining {
        int in(GroupsDocument document);
    }

    /// Requests a change.
    ///
    /// @param remaining what `--wait` waits for
    /// @return whether it was waited for
    private static <Q> boolean change(
            AdminOptions options,
            WaitOptions wait,
            AdminRoute<Q, Done> route,
            Q body,
            Remaining remaining) {
        Done done = options.first((client, endpoint) -> client.call(endpoint, route, body));
        if (!wait.waits()) {
            options.print(done, done.done() + "\n");
            return false;
        }
        awaitMoves(options, wait.timeout(), remaining);
        return true;
    }

    private static void awaitMoves(AdminOptions options, Duration timeout, Remaining remaining) {
        AtomicInteger most = new AtomicInteger();
        options.await(
                timeout,
                () -> {
                    int left = remaining.in(groups(options));
                    int all = most.accumulateAndGet(left, Math::max);
                    return new Progress(
                            all - left,
                            all,
                            "%d of %d vShards have moved".formatted(all - left, all));
                },
                "The vShards have not moved yet, but continue to. See `quorate groups`.");
    }

    private static GroupsDocument groups(AdminOptions options) {
        return options.first((client, endpoint) -> client.call(endpoint, AdminApi.GROUPS));
    }

    private static int done(AdminOptions options, String sentence) {
        options.print(new Done(sentence), sentence + "\n");
        return 0;
    }

    /// `quorate groups list`.
    @Command(name = "list", description = "Lists the groups of data.")
    static final class ListGroups implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            return list(options);
        }
    }

    /// `quorate groups split`.
    @Command(
            name = "split",
            description = {
                "Creates a group and moves half of another group's vShards there, while clients use"
                        + " them.",
                "`quorate groups` shows the progress.",
            })
    static final class Split implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private WaitOptions wait = new WaitOptions();

        @Parameters(
                paramLabel = "GROUP",
                converter = IdConverters.OfGroup.class,
                description = "The group's number.")
        private long group;

        private long created;

        @Override
        public Integer call() {
            if (groups(options).groups().stream().anyMatch(one -> one.id() == group)) {
                endCompactness(options, wait.timeout());
            }
            if (change(
                    options,
                    wait,
                    AdminApi.GROUP_SPLIT.at(group),
                    new NoFields(),
                    this::remaining)) {
                return done(
                        options,
                        "Group %d has half of the vShards of group %d.".formatted(created, group));
            }
            return 0;
        }

        /// The latest group that gets vShards of this one is the new one: numbers only grow.
        private int remaining(GroupsDocument document) {
            for (GroupsDocument.Move move : document.moves()) {
                if (move.from() == group) {
                    created = Math.max(created, move.to());
                }
            }
            return (int)
                    document.moves().stream()
                            .filter(move -> move.from() == group && move.to() == created)
                            .count();
        }
    }

    /// `quorate groups abort`.
    @Command(
            name = "abort",
            description = {
                "Aborts the move of a group's replica to another node, and undoes it.",
                "The cluster plans the move again if its cause remains: see `quorate why`.",
            })
    static final class Abort implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "GROUP",
                converter = IdConverters.OfGroup.class,
                description = "The group's number.")
        private long group;

        @Override
        public Integer call() {
            return done(
                    options,
                    options.first((client, endpoint) ->
                                    client.call(endpoint, AdminApi.GROUP_ABORT.at(group)))
                            .done());
        }
    }

    /// `quorate groups merge`.
    @Command(
            name = "merge",
            description = {
                "Moves all vShards of a group to another one, while clients use them, and removes"
                        + " the empty group.",
                "`quorate groups move 0-1023 --to INTO --cancel` abandons it.",
            })
    static final class Merge implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private WaitOptions wait = new WaitOptions();

        @Parameters(
                index = "0",
                paramLabel = "FROM",
                converter = IdConverters.OfGroup.class,
                description = "The group to remove.")
        private long group;

        @Parameters(
                index = "1",
                paramLabel = "INTO",
                converter = IdConverters.OfGroup.class,
                description = "The group that gets its vShards.")
        private long into;

        @Override
        public Integer call() {
            if (!change(
                    options,
                    wait,
                    AdminApi.GROUP_MERGE.at(group),
                    new MergeTarget(into),
                    this::remaining)) {
                return 0;
            }
            return done(
                    options,
                    "The vShards of group %d are in group %d; group %d is removed."
                            .formatted(group, into, group));
        }

        /// The vShards that the group still has; 1 until it is removed.
        private int remaining(GroupsDocument document) {
            for (GroupsDocument.Group one : document.groups()) {
                if (one.id() == group) {
                    if (one.mergingInto() == null) {
                        throw new CommandFailure(
                                "The merge was abandoned, because a move was cancelled.");
                    }
                    return Math.max(1, one.vshards());
                }
            }
            return 0;
        }
    }

    /// `quorate groups move`.
    @Command(name = "move", description = "Moves vShards to another group, while clients use them.")
    static final class Move implements Callable<Integer> {
        private static final Pattern RANGE = Pattern.compile("(?i)v?(\\d{1,4})(?:-v?(\\d{1,4}))?");

        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private WaitOptions wait = new WaitOptions();

        @Parameters(paramLabel = "VSHARDS", description = "A vShard, or a range such as 5-20.")
        private String vshards = "";

        @Option(
                names = "--to",
                paramLabel = "GROUP",
                converter = IdConverters.OfGroup.class,
                required = true,
                description = "The group that gets them.")
        private long target;

        @Option(
                names = "--cancel",
                description = "Cancel such moves, unless the vShard has already been handed over.")
        private boolean cancel;

        @Override
        public Integer call() {
            Matcher range = RANGE.matcher(vshards);
            if (!range.matches()) {
                throw new CommandFailure(
                        "\"" + vshards + "\" is not a vShard or a range such as 5-20.");
            }
            int first = Integer.parseInt(range.group(1));
            int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
            var route = cancel ? AdminApi.GROUP_CANCEL : AdminApi.GROUP_TAKE;
            boolean waited =
                    change(
                            options,
                            wait,
                            route.at(target),
                            new MoveRange(first, last),
                            document -> remaining(document, first, last));
            return waited ? result(first, last) : 0;
        }

        private int remaining(GroupsDocument document, int first, int last) {
            return (int)
                    document.moves().stream()
                            .filter(move -> move.to() == target)
                            .filter(move -> first <= move.vshard() && move.vshard() <= last)
                            .count();
        }

        private int result(int first, int last) {
            List<Long> owners =
                    options.first((client, endpoint) -> client.call(endpoint, AdminApi.VSHARDS))
                            .groups();
            long arrived =
                    owners.subList(first, last + 1).stream().filter(one -> one == target).count();
            String sentence =
                    "%d of %d vShards are in group %d."
                            .formatted(arrived, last - first + 1, target);
            if (!cancel && arrived <= last - first) {
                throw new CommandFailure(sentence + " The other moves were cancelled.");
            }
            return done(options, sentence);
        }
    }
}

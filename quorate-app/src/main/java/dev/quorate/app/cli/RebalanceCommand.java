package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.PlanShifts;
import dev.quorate.internal.admin.http.AdminRequests.RebalanceMode;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.PlanDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `quorate rebalance`: moves vShards from groups with much load to groups with little, splits busy
/// groups and merges idle ones.
@Command(
        name = "rebalance",
        description = {
            "Moves vShards between groups by load, splits groups that are too busy, and merges"
                    + " those that are no longer needed."
        },
        subcommands = {
            RebalanceCommand.Plan.class,
            RebalanceCommand.Apply.class,
            RebalanceCommand.Automatic.class,
            RebalanceCommand.Manual.class,
            RebalanceCommand.Spread.class,
            RebalanceCommand.Compact.class,
        })
public final class RebalanceCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() {
        return show(options);
    }

    private static int show(AdminOptions options) {
        PlanDocument plan = plan(options);
        options.print(plan, table(plan));
        return 0;
    }

    private static PlanDocument plan(AdminOptions options) {
        PlanDocument plan =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.PLAN));
        if (plan.known()) {
            return plan;
        }
        Long leader = plan.leader();
        throw new CommandFailure(
                leader == null
                        ? "Group 0 has no leader, so no node knows the load. Try again later."
                        : ("The load is not known yet: node %d, the leader of group 0, has it a few"
                                        + " seconds after its election.")
                                .formatted(leader));
    }

    public static String table(PlanDocument plan) {
        String advice = plan.advice() == null ? "" : plan.advice() + "\n";
        if (plan.shifts().isEmpty()) {
            return advice.isEmpty()
                    ? "No vShard should move: the load is small, or even enough.\n"
                    : advice;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("FROM", "TO", "VSHARDS", "CAUSE"));
        for (PlanDocument.Shift shift : plan.shifts()) {
            rows.add(
                    List.of(
                            "g" + shift.from(),
                            target(shift),
                            Integer.toString(shift.vshards().size()),
                            shift.cause()));
        }
        return SecurityTables.table(rows) + advice;
    }

    private static String target(PlanDocument.Shift shift) {
        if (shift.to() == null) {
            return "new";
        }
        return "g" + shift.to() + (shift.merge() ? " (merge)" : "");
    }

    private static <Q> int change(AdminOptions options, AdminRoute<Q, Done> route, Q body) {
        Done done = options.first((client, endpoint) -> client.call(endpoint, route, body));
        options.print(done, done.done() + "\n");
        return 0;
    }

    /// `quorate rebalance plan`.
    @Command(name = "plan", description = "Shows what should move and why; changes nothing.")
    static final class Plan implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            return show(options);
        }
    }

    /// `quorate rebalance apply`.
    @Command(
            name = "apply",
            description = {
                "Starts the moves that `plan` shows. At most 64 vShards move at a time: repeat it"
                        + " until nothing is left.",
                "`quorate groups` shows the progress.",
            })
    static final class Apply implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            return change(options, AdminApi.PLAN_APPLY, new PlanShifts(plan(options).shifts()));
        }
    }

    /// `quorate rebalance auto`.
    @Command(name = "auto", description = "Lets the cluster carry out such plans automatically.")
    static final class Automatic implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            GroupsCommand.endCompactness(options, new WaitOptions().timeout());
            return change(options, AdminApi.REBALANCE_MODE, new RebalanceMode(true));
        }
    }

    /// `quorate rebalance manual`.
    @Command(name = "manual", description = "Moves vShards only on request (the default).")
    static final class Manual implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            return change(options, AdminApi.REBALANCE_MODE, new RebalanceMode(false));
        }
    }

    /// `quorate rebalance spread`.
    @Command(
            name = "spread",
            description = {
                "Gives all groups equally many vShards, while clients use them.",
                "More CPUs and nodes share the work, but most transactions then span groups."
            })
    static final class Spread implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private WaitOptions wait = new WaitOptions();

        @Override
        public Integer call() {
            return GroupsCommand.changeLayout(options, wait, /* isCompact= */ false);
        }
    }

    /// `quorate rebalance compact`.
    @Command(
            name = "compact",
            description = {
                "Moves all vShards to one group, while clients use them.",
                "Writes and transactions of entities cost less, but one node runs all handlers and"
                        + " tasks."
            })
    static final class Compact implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private WaitOptions wait = new WaitOptions();

        @Override
        public Integer call() {
            return GroupsCommand.changeLayout(options, wait, /* isCompact= */ true);
        }
    }
}

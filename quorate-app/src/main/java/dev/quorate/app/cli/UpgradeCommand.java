package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.UpgradeMode;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.UpgradeService.Support;
import dev.quorate.internal.admin.http.UpgradeService.UpgradeDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `quorate upgrade`: the end of a rolling upgrade.
@Command(
        name = "upgrade",
        description = "Shows and finalizes a rolling upgrade.",
        subcommands = {
            UpgradeCommand.ShowStatus.class,
            UpgradeCommand.Complete.class,
            UpgradeCommand.Mode.class,
        })
public final class UpgradeCommand {
    private UpgradeCommand() {}

    /// `quorate upgrade status`.
    @Command(
            name = "status",
            description = {
                "Shows the cluster version in use, those that each node supports, and whether nodes"
                        + " can return to their previous build.",
            })
    static final class ShowStatus implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            List<UpgradeDocument> answers =
                    options.everyNode(AdminApi.UPGRADE, UpgradeDocument::node, new ArrayList<>());
            options.print(answers, table(answers));
            return 0;
        }
    }

    /// `quorate upgrade finalize`.
    @Command(
            name = "finalize",
            description =
                    "Lets the cluster use what all nodes support. Afterwards older builds are"
                            + " refused.")
    static final class Complete implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require(
                    "Finalize the upgrade? No node can go back to an older build then.");
            Done done =
                    options.first((client, node) -> client.call(node, AdminApi.UPGRADE_FINALIZE));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }

    /// `quorate upgrade mode`.
    @Command(
            name = "mode",
            description = "Decides who finalizes upgrades: the cluster itself, or you.")
    static final class Mode implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "MODE", description = "auto or manual.")
        private String mode = "";

        @Override
        public Integer call() {
            Done done =
                    options.first((client, node) ->
                            client.call(node, AdminApi.UPGRADE_MODE, new UpgradeMode(mode)));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }

    public static String table(List<UpgradeDocument> answers) {
        Map<Long, String> builds = new TreeMap<>();
        answers.forEach(answer -> builds.put(answer.node(), answer.build()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "BUILD", "SUPPORTS"));
        UpgradeDocument one = answers.getFirst();
        for (Support node : one.nodes()) {
            rows.add(
                    List.of(
                            Long.toString(node.id()),
                            builds.getOrDefault(node.id(), "?"),
                            "versions " + node.oldest() + " to " + node.newest()));
        }
        return SecurityTables.table(rows) + "\n" + sentence(one) + "\n";
    }

    private static String sentence(UpgradeDocument upgrade) {
        String used = "The cluster uses version " + upgrade.version() + ". ";
        if (upgrade.reachable() > upgrade.version()) {
            return used
                    + "All nodes support version "
                    + upgrade.reachable()
                    + (upgrade.finalizes().equals("auto")
                            ? ": it will be used in a moment."
                            : "; until `quorate upgrade finalize`, each can return to its previous"
                                    + " build.");
        }
        boolean isMixed =
                upgrade.nodes().stream().anyMatch(node -> node.newest() > upgrade.version());
        return used
                + (isMixed
                        ? "Some nodes support more: upgrade the others, or return to the previous"
                                + " build."
                        : "There is nothing to finalize; builds that do not support it are"
                                + " refused.");
    }
}

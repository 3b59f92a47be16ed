package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.NodeLabels;
import dev.quorate.internal.admin.http.AdminRequests.NodeRemoval;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate nodes`: lists and removes nodes of the cluster.
@Command(
        name = "nodes",
        description =
                "Lists the nodes of the cluster; labels and removes them, or cancels their"
                        + " leaving.",
        subcommands = {
            NodesCommand.ListNodes.class,
            NodesCommand.Remove.class,
            NodesCommand.Stay.class,
            NodesCommand.Label.class,
        })
public final class NodesCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Override
    public Integer call() {
        return list(options);
    }

    private static int list(AdminOptions options) {
        NodesDocument document =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.NODES));
        options.print(document, table(document));
        return 0;
    }

    /// One line per node.
    static String table(NodesDocument document) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "NODE", "STATE", "REACH", "LINK", "GROUPS", "LEADS", "REDIS", "LINKS",
                        "LABELS"));
        for (NodesDocument.Node node : document.nodes()) {
            rows.add(
                    List.of(
                            Long.toString(node.id()),
                            node.state(),
                            node.reach(),
                            node.linkUp() ? "up" : "down",
                            Integer.toString(node.groups()),
                            Integer.toString(node.leads()),
                            node.client(),
                            node.links(),
                            labels(node)));
        }
        return SecurityTables.table(rows);
    }

    private static String labels(NodesDocument.Node node) {
        Map<String, String> labels = node.labels();
        return new TreeMap<>(labels)
                .entrySet().stream().map(Map.Entry::toString).collect(Collectors.joining(","));
    }

    /// `quorate nodes list`.
    @Command(name = "list", description = "Lists the nodes of the cluster.")
    static final class ListNodes implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            return list(options);
        }
    }

    /// `quorate nodes remove`.
    @Command(
            name = "remove",
            description = {
                "Removes a node that will not return: the cluster refuses it from now on, and its"
                        + " replicas are replaced.",
                "A node that still runs should leave instead (`quorate leave`).",
            })
    static final class Remove implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Option(
                names = "--reason",
                paramLabel = "TEXT",
                description = "Reason, kept in the cluster's metadata.")
        private String reason = "removed by an operator";

        @Option(
                names = "--force",
                description =
                        "Remove it even if it still responds, or if groups lose their majority and"
                                + " with it data that only this node has.")
        private boolean force;

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require("Remove node %d for good? It can never return.".formatted(node));
            NodeRemoval body = new NodeRemoval(reason, force);
            Done done =
                    options.first((client, endpoint) ->
                            client.call(endpoint, AdminApi.NODE_REMOVE.at(node), body));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }

    /// `quorate nodes label`.
    @Command(
            name = "label",
            description = {
                "Changes labels of a node. The replicas of each group are spread over different"
                        + " zones (label zone), or else racks (label rack), as far as there are"
                        + " enough.",
            })
    static final class Label implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                index = "0",
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "KEY=VALUE",
                description = "Such as zone=a; zone= removes the label.")
        private Map<String, String> labels = new LinkedHashMap<>();

        @Override
        public Integer call() {
            Done done =
                    options.first((client, endpoint) ->
                            client.call(
                                    endpoint,
                                    AdminApi.NODE_LABEL.at(node),
                                    new NodeLabels(labels)));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }

    /// `quorate nodes stay`.
    @Command(name = "stay", description = "Cancels the leaving of a node that still has replicas.")
    static final class Stay implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Override
        public Integer call() {
            Done done =
                    options.first((client, endpoint) ->
                            client.call(endpoint, AdminApi.NODE_STAY.at(node)));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }
}

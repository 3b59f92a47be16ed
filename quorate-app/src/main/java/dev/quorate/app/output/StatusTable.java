package dev.quorate.app.output;

import dev.quorate.internal.admin.http.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats a [NodeReport] as text.
public final class StatusTable {
    private static final int NAMED_MAX = 12;

    private StatusTable() {}

    /// The lines, each ended by a newline.
    public static String of(NodeReport report) {
        StringBuilder text = new StringBuilder();
        text.append("cluster ").append(report.clusterId());
        text.append("  seen by node ").append(report.nodeId());
        text.append(" (").append(report.lifecycle()).append(", version ");
        text.append(report.version()).append(", up ").append(report.uptimeSeconds());
        text.append(" s)\n");
        if (report.cause() != null) {
            text.append(report.ready() ? "degraded: " : "not ready: ")
                    .append(report.cause())
                    .append('\n');
        }
        text.append('\n');
        appendNodes(report, text);
        text.append('\n');
        appendGroups(report, text);
        appendLinks(report, text);
        return text.toString();
    }

    private static void appendNodes(NodeReport report, StringBuilder text) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "REACH", "LINK", "STATE", "LEADS", "REPLICAS", "REDIS", "LINKS"));
        for (NodeReport.Node node : report.nodes()) {
            long replicas =
                    report.groups().stream()
                            .filter(group -> group.replicas().contains(node.id()))
                            .count();

            rows.add(
                    List.of(
                            Long.toString(node.id()),
                            Objects.requireNonNullElse(node.reach(), "?"),
                            node.linkUp() ? "up" : "down",
                            node.state(),
                            Long.toString(report.ledBy(node.id())),
                            Long.toString(replicas),
                            node.client(),
                            node.links()));
        }
        text.append(SecurityTables.aligned(rows));
    }

    private static void appendLinks(NodeReport report, StringBuilder text) {
        if (report.links().isEmpty()) {
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("LINK TO", "REACH", "RTT ms", "OUT", "IN", "QUEUED", "DIALS", "LOST"));
        for (NodeReport.Link link : report.links()) {
            rows.add(
                    List.of(
                            Long.toString(link.peer()),
                            link.up() && !link.reach().equals("relayed") ? "up" : link.reach(),
                            String.format(Locale.ROOT, "%.2f", link.rttMicros() / 1000.0),
                            Long.toString(link.bytesOut()),
                            Long.toString(link.bytesIn()),
                            Long.toString(link.queuedBytes()),
                            Long.toString(link.dials()),
                            Long.toString(link.losses())));
        }
        text.append('\n');
        text.append(SecurityTables.aligned(rows));
    }

    private static void appendGroups(NodeReport report, StringBuilder text) {
        long without = report.leaderless();
        text.append("groups: ").append(report.groups().size() - without);
        text.append(" with a leader, ").append(without).append(" without");
        if (without > 0) {
            List<String> named =
                    report.groups().stream()
                            .filter(group -> group.leader() == null)
                            .limit(NAMED_MAX)
                            .map(group -> Long.toString(group.id()))
                            .toList();
            text.append(" (").append(String.join(", ", named));
            text.append(without > NAMED_MAX ? ", …)" : ")");
        }
        text.append('\n');
        long spare = report.groups().size() - inUse(report).count();
        inUse(report)
                .filter(group -> spare > 0 && group.id() != 0 && group.leader() != null)
                .forEach(group ->
                        text.append(
                                "group %d has vShards, and is led by node %d%n"
                                        .formatted(group.id(), group.leader())));
        text.append(spareGroups(spare));
        appendMembers(report, text);
    }

    private static Stream<NodeReport.Group> inUse(NodeReport report) {
        return report.groups().stream().filter(group -> !group.spare());
    }

    /// The line about the empty groups of a compact cluster; empty if there are none.
    public static String spareGroups(long count) {
        return count == 0
                ? ""
                : "compact: %d further groups stay empty until `quorate rebalance spread`%n"
                        .formatted(count);
    }

    /// Lists groups whose members differ from their placement, or are being changed.
    private static void appendMembers(NodeReport report, StringBuilder text) {
        int named = 0;
        for (NodeReport.Group group : report.groups()) {
            boolean plain =
                    !group.changing()
                            && group.learners().isEmpty()
                            && (group.voters().isEmpty()
                                    || Set.copyOf(group.voters())
                                            .equals(Set.copyOf(group.replicas())));
            if (!plain && named++ < NAMED_MAX) {
                text.append("group ").append(group.id());
                text.append(": voters ").append(join(group.voters()));
                text.append(", learners ").append(join(group.learners()));
                text.append(group.changing() ? ", its members are being changed\n" : "\n");
            }
        }
        if (named > NAMED_MAX) {
            text.append("… and ").append(named - NAMED_MAX).append(" more such groups\n");
        }
    }

    private static String join(List<Long> ids) {
        return ids.isEmpty()
                ? "none"
                : ids.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }
}

package dev.quorate.internal.node.health;

import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.metadata.DiskAlerts.DiskAlert;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The problems of nodes with little free disk space. Pure.
final class DiskSpaceProblems {
    private static final long FREE_BYTES_MIN = 10_000_000_000L;

    private DiskSpaceProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        DiskAlerts alerts = new DiskAlerts(evidence.metadata());
        for (HealthReport report : evidence.reports()) {
            DiskAlert alert = alerts.of(report.id());
            long free = report.host().diskFreeBytes();
            if (alert != null) {
                all.add(full(evidence, report.id(), alert, free));
            } else if (free >= 0 && free < FREE_BYTES_MIN) {
                all.add(low(report.id(), free));
            }
        }
        return all;
    }

    private static Problem low(NodeId node, long free) {
        return Kind.DISK_LOW
                .warning(
                        node,
                        String.format(
                                Locale.ROOT,
                                "Node %d has %.1f GB of free disk space.",
                                node.value(),
                                free / 1e9),
                        "Free some space, or enlarge the disk.")
                .criticalIf(free < FREE_BYTES_MIN / 10);
    }

    private static Problem full(Evidence evidence, NodeId node, DiskAlert alert, long free) {
        DiskAlerts alerts = new DiskAlerts(evidence.metadata());
        List<GroupId> refusing =
                evidence.metadata().routing().groups().stream()
                        .filter(group -> group.involves(node))
                        .map(GroupInfo::id)
                        .filter(group -> !group.equals(GroupId.METADATA))
                        .filter(group ->
                                alerts.refusal(group, other -> !evidence.isDown(other)) != null)
                        .toList();
        String effect =
                !refusing.isEmpty()
                        ? "Writes that add data to " + Evidence.names(refusing) + " are refused."
                        : alert.isExhausted()
                                ? "Its replicas fall behind, while the other nodes serve."
                                : "It gets no new replicas.";
        return Kind.DISK_FULL.critical(
                node,
                "The disk of node %d is full: %sits reserve is %d MB. %s"
                        .formatted(
                                node.value(),
                                free < 0 ? "" : free / 1_000_000 + " MB are free, and ",
                                alert.reserveBytes() / 1_000_000,
                                effect),
                "Delete data or other files, or enlarge the disk, until %d MB are free; or add a node and run `quorate leave %d`."
                        .formatted(
                                new DiskSpace(free, alert.reserveBytes()).reliefBytes() / 1_000_000,
                                node.value()));
    }
}

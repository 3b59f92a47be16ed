package dev.quorate.admin;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.admin.BuildVersion;
import dev.quorate.internal.admin.ClientListener;
import dev.quorate.internal.admin.http.ClusterInfo;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.metrics.DiskUsage;
import dev.quorate.internal.admin.metrics.NodeFigures;
import dev.quorate.internal.backups.jobs.ArchiveProgress;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.node.health.BackupProblems;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.ProblemList;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.Links;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts the state of a running node to the documents of the admin interface.
final class Reports {
    private Reports() {}

    static NodeReport of(Quorate quorate, ClientListener listener, String admin) {

        ClusterView view = quorate.view();
        NodeStatus status = quorate.status();
        Readiness readiness = readiness(quorate, view, status, listener);
        MetadataView metadata = quorate.metadata().view();
        Map<GroupId, NodeStatus.Group> hosted = new HashMap<>();
        status.groups().forEach(group -> hosted.put(group.id(), group));
        return new NodeReport(
                BuildVersion.current(),
                view.cluster().toString(),
                view.self().value(),
                ProcessHandle.current().pid(),
                status.lifecycle().word(),
                readiness.cause(),
                readiness.ready(),
                status.uptime().toSeconds(),
                listener.address(),
                admin,
                view.nodes().stream().map(Reports::node).toList(),
                view.groups().stream()
                        .map(group ->
                                group(
                                        group,
                                        hosted.get(group.id()),
                                        Layout.isSpare(metadata, group.id())))
                        .toList(),
                counters(status.counts(), listener),
                status.refusals().stream().map(NodeStatus.Noted::sentence).toList(),
                links(quorate));
    }

    static ClusterInfo clusterInfo(Quorate quorate, ClientListener listener) {
        ClusterView view = quorate.view();
        NodeStatus status = quorate.status();
        Lifecycle lifecycle = status.lifecycle();
        RestoreState restore = StateRestore.of(quorate).incomplete();
        ClosedState closed = quorate.internal().closed();
        String hung = quorate.internal().health().whyHung();
        return new ClusterInfo(
                view.cluster().toString(),
                view.self().value(),
                status.bootEpoch(),
                view.epoch(),
                lifecycle.word(),
                hung.isEmpty() ? lifecycle.describe() : hung,
                lifecycle.alive() && hung.isEmpty(),
                readiness(quorate, view, status, listener).ready(),
                view.nodes().stream().map(Reports::node).toList(),
                status.groups().stream().map(Reports::replica).toList(),
                status.parts().stream()
                        .map(part -> new ClusterInfo.Subsystem(part.name(), part.trouble()))
                        .toList(),
                quorate.checks().mismatches().entrySet().stream()
                        .map(one -> Mismatch.message(one.getKey(), one.getValue()))
                        .toList(),
                closed != null ? closed.refusal() : restore == null ? null : restore.refusal());
    }

    static NodeFigures figures(
            Quorate quorate,
            ClientListener listener,
            DiskUsage disk,
            ArchiveProgress archive,
            ProblemList problems) {

        ClusterSecurity security = quorate.internal().security();
        ClusterView view = quorate.view();
        NodeStatus status = quorate.status();
        return new NodeFigures(
                BuildVersion.current(),
                readiness(quorate, view, status, listener).ready(),
                status,
                view,
                quorate.metadata().view(),
                quorate.internal().links(),
                disk,
                archive,
                quorate.checks().overview().groups(),
                quorate.internal().transactionStatus(),
                quorate.queries().status(),
                quorate.serviceSizes(),
                quorate.internal().entityClient().localSizes(),
                quorate.internal().entityClient().localOutbox(),
                quorate.internal().entityClient().localTables(),
                security == null ? null : security.report().certificate().notAfter(),
                problems,
                BackupProblems.lastBackup(quorate.metadata().view().settings()));
    }

    private static Readiness readiness(
            Quorate quorate, ClusterView view, NodeStatus status, ClientListener listener) {
        Readiness own = Readiness.of(view, status.lifecycle(), listener.state());
        String cause = own.ready() ? quorate.internal().health().whyNotReady() : "";
        return cause.isEmpty() ? own : new Readiness(false, cause);
    }

    private static ClusterInfo.Replica replica(NodeStatus.Group group) {
        NodeId leader = group.leader();
        return new ClusterInfo.Replica(
                group.id().value(),
                group.role(),
                group.term(),
                leader == null ? null : Long.valueOf(leader.value()),
                ids(group.voters()),
                ids(group.learners()),
                group.lastIndex(),
                group.commitIndex(),
                group.appliedIndex(),
                group.trouble());
    }

    private static NodeReport.Node node(ClusterView.Node node) {
        return new NodeReport.Node(
                node.id().value(),
                node.state(),
                node.links(),
                node.client(),
                node.linkUp(),
                node.reach().name().toLowerCase(Locale.ROOT));
    }

    private static NodeReport.Group group(
            ClusterView.Group group, NodeStatus.@Nullable Group hosted, boolean isSpare) {
        NodeId leader = group.leader();
        return new NodeReport.Group(
                group.id().value(),
                leader == null ? null : Long.valueOf(leader.value()),
                group.term(),
                ids(group.replicas()),
                hosted == null ? List.of() : ids(hosted.voters()),
                hosted == null ? List.of() : ids(hosted.learners()),
                hosted != null && !hosted.outgoing().isEmpty(),
                hosted == null ? 0 : hosted.firstIndex(),
                hosted == null ? 0 : hosted.lastIndex(),
                isSpare);
    }

    private static List<Long> ids(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }

    private static List<NodeReport.Link> links(Quorate quorate) {
        List<Long> relayed =
                quorate.internal().health().relays().stream()
                        .map(HealthReport.RelayedPeer::peer)
                        .toList();
        return quorate.internal().links().stream()
                .map(one -> link(one, relayed.contains(one.peer().value())))
                .toList();
    }

    private static NodeReport.Link link(LinkStats link, boolean isRelayed) {
        return new NodeReport.Link(
                link.peer().value(),
                link.up(),
                isRelayed ? "relayed" : reach(link),
                link.up() ? Links.PROTOCOL : 0,
                link.rttMicros(),
                link.bytesOut(),
                link.framesOut(),
                link.bytesIn(),
                link.framesIn(),
                link.queuedBytes(),
                link.laneBytes(),
                link.framesRefused(),
                link.dials(),
                link.losses());
    }

    /// The state of a link for people. Its breaker still counts a link as reachable just after it
    /// was lost, because it dials again at once; people should see it as unreachable.
    private static String reach(LinkStats link) {

        return switch (link.breaker()) {
            case REACHABLE -> link.up() ? "reachable" : "unreachable";
            case UNREACHABLE -> "unreachable";
            case PROBING -> "probing";
        };
    }

    private static Map<String, Long> counters(NodeStatus.Counts counts, ClientListener listener) {
        Map<String, Long> named = new TreeMap<>(listener.counters());
        named.put("node_turns", counts.turns());
        named.put("node_inputs", counts.inputs());
        named.put("requests_applied", counts.applied());
        named.put("requests_rejected", counts.rejected());
        named.put("requests_unknown", counts.unknown());
        named.put("requests_pending", (long) counts.pending());
        named.put("journal_commits", counts.commits());
        named.put("messages_sent", counts.sent());
        named.put("messages_unsent", counts.unsent());
        named.put("frames_received", counts.received());
        named.put("frames_dropped", counts.dropped());
        named.put("frames_malformed", counts.malformed());
        return named;
    }
}

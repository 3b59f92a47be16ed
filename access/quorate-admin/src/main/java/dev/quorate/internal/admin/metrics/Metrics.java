package dev.quorate.internal.admin.metrics;

import static dev.quorate.internal.admin.metrics.Metric.counter;
import static dev.quorate.internal.admin.metrics.Metric.gauge;

import dev.quorate.check.Mismatch;
import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.SendErrors;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.NodeDurations;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The register of all metrics, in the order of the page `docs/operations/metrics.md`.
public final class Metrics {
    private static final double MICROS_PER_SECOND = 1e6;

    private static final List<Metric> NODE =
            List.of(
                    labelled(
                            "quorate_build_info",
                            Kind.GAUGE,
                            List.of("version", "java"),
                            "Versions of the program and of Java; the value is always 1.",
                            from -> Stream.of(Sample.of(1, from.version(), javaVersion()))),
                    gauge(
                            "quorate_ready",
                            "1 if the node should receive requests, as at /health/ready; else 0.",
                            from -> from.ready() ? 1 : 0),
                    gauge(
                            "quorate_degraded",
                            "1 if a group or a subsystem of the node has a problem; else 0."
                                    + " /v1/status has the cause.",
                            from ->
                                    from.status().lifecycle() instanceof Lifecycle.Degraded
                                            ? 1
                                            : 0),
                    gauge(
                            "quorate_uptime_seconds",
                            "Time since the start of the node.",
                            from -> from.status().uptime().toMillis() / 1e3),
                    labelled(
                            "quorate_certificate_expiration_timestamp_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "When the node's certificate expires, as Unix time. The node renews it"
                                    + " before.",
                            Metrics::certificateEnd),
                    labelled(
                            "quorate_nodes",
                            Kind.GAUGE,
                            List.of("reach"),
                            "Nodes of the cluster by their state in this node's failure detector.",
                            from ->
                                    Arrays.stream(ClusterView.Reach.values())
                                            .map(reach ->
                                                    Sample.of(
                                                            count(
                                                                    from.view().nodes(),
                                                                    node ->
                                                                            node.reach() == reach
                                                                                    ? 1
                                                                                    : 0),
                                                            reach.name()
                                                                    .toLowerCase(Locale.ROOT)))));

    private static final List<Metric> GROUPS =
            List.of(
                    labelled(
                            "quorate_replicas",
                            Kind.GAUGE,
                            List.of("role"),
                            "Replicas on this node by role; learners count as followers.",
                            from ->
                                    Stream.of("leader", "follower", "candidate", "pre-candidate")
                                            .map(role ->
                                                    Sample.of(
                                                            count(
                                                                    from.status().groups(),
                                                                    group ->
                                                                            group.role()
                                                                                            .equals(
                                                                                                    role)
                                                                                    ? 1
                                                                                    : 0),
                                                            role))),
                    gauge(
                            "quorate_replicas_troubled",
                            "Replicas on this node that make no progress. /v1/cluster-info has the"
                                    + " causes.",
                            Metrics::troubled),
                    gauge(
                            "quorate_groups_leaderless",
                            "Groups of the cluster for which this node knows no leader.",
                            from ->
                                    count(
                                            from.view().groups(),
                                            group -> group.leader() == null ? 1 : 0)),
                    gauge(
                            "quorate_log_entries",
                            "Entries in the logs of this node's replicas.",
                            from ->
                                    count(
                                            from.status().groups(),
                                            group -> group.lastIndex() - group.firstIndex() + 1)),
                    gauge(
                            "quorate_log_unapplied_entries",
                            "Committed entries that this node's state machines have not applied"
                                    + " yet.",
                            from ->
                                    count(
                                            from.status().groups(),
                                            group ->
                                                    Math.max(
                                                            0,
                                                            group.commitIndex()
                                                                    - group.appliedIndex()))));

    private static final List<Metric> REQUESTS =
            List.of(
                    labelled(
                            "quorate_request_duration_seconds",
                            Kind.HISTOGRAM,
                            List.of("type"),
                            "Duration of writes and reads that this node received, with their way"
                                    + " to the leader. A query that waits for a change counts with"
                                    + " its wait.",
                            _ ->
                                    Stream.of(
                                            new Sample.Timed(
                                                    List.of("write"),
                                                    NodeDurations.Operation.WRITE),
                                            new Sample.Timed(
                                                    List.of("read"),
                                                    NodeDurations.Operation.READ))),
                    labelled(
                            "quorate_requests_total",
                            Kind.COUNTER,
                            List.of("outcome"),
                            "Requests by outcome. Unknown: the request may or may not take effect.",
                            from ->
                                    Stream.of(
                                            Sample.of(from.status().counts().applied(), "applied"),
                                            Sample.of(
                                                    from.status().counts().rejected(), "rejected"),
                                            Sample.of(
                                                    from.status().counts().unknown(), "unknown"))),
                    gauge(
                            "quorate_requests_pending",
                            "Requests in progress.",
                            from -> from.status().counts().pending()));

    private static final List<Metric> DISK =
            List.of(
                    labelled(
                            "quorate_journal_force_duration_seconds",
                            Kind.HISTOGRAM,
                            List.of(),
                            "Duration of the journal's fsyncs. Each write waits"
                                    + " for one on a majority of the replicas.",
                            _ ->
                                    Stream.of(
                                            new Sample.Timed(
                                                    List.of(), NodeDurations.Operation.FSYNC))),
                    labelled(
                            "quorate_disk_used_bytes",
                            Kind.GAUGE,
                            List.of("directory"),
                            "Size of the node's files: the journal with the logs of all groups, the"
                                    + " data, snapshots, and saved states.",
                            from ->
                                    from.disk().parts().stream()
                                            .map(part -> Sample.of(part.bytes(), part.name()))),
                    gauge(
                            "quorate_disk_free_bytes",
                            "Free space of the node's fullest file system.",
                            from -> from.disk().freeBytes()),
                    labelled(
                            "quorate_archive_lag_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "Age of the last moment that can be restored from the archive of"
                                    + " changes that this node writes.",
                            from ->
                                    from.archive().isOn()
                                            ? Stream.of(Sample.of(from.archive().lagSeconds()))
                                            : Stream.empty()));

    private static final List<Metric> LINKS =
            List.of(
                    link(
                            "quorate_link_up",
                            Kind.GAUGE,
                            "1 if the link to the peer is up; else 0.",
                            link -> link.up() ? 1 : 0),
                    link(
                            "quorate_link_round_trip_seconds",
                            Kind.GAUGE,
                            "Last round trip on the link; 0 before the first measurement.",
                            link -> link.rttMicros() / MICROS_PER_SECOND),
                    link(
                            "quorate_link_sent_bytes_total",
                            Kind.COUNTER,
                            "Bytes sent to the peer.",
                            LinkStats::bytesOut),
                    link(
                            "quorate_link_received_bytes_total",
                            Kind.COUNTER,
                            "Bytes received from the peer.",
                            LinkStats::bytesIn),
                    link(
                            "quorate_link_queued_bytes",
                            Kind.GAUGE,
                            "Bytes that wait for the transport.",
                            LinkStats::queuedBytes),
                    link(
                            "quorate_link_refused_frames_total",
                            Kind.COUNTER,
                            "Frames not sent because the link was down or its queue full.",
                            LinkStats::framesRefused),
                    link(
                            "quorate_link_losses_total",
                            Kind.COUNTER,
                            "How often the link was lost.",
                            LinkStats::losses),
                    counter(
                            "quorate_udp_send_errors_total",
                            "UDP packets that the operating system refused to send; the log has the"
                                    + " cause.",
                            _ -> SendErrors.count()),
                    counter(
                            "quorate_frames_dropped_total",
                            "Frames from peers that were dropped because this node was overloaded.",
                            from -> from.status().counts().dropped()),
                    counter(
                            "quorate_frames_malformed_total",
                            "Frames from peers that could not be decoded.",
                            from -> from.status().counts().malformed()));

    /// The metrics of every node.
    public static final List<Metric> OF_NODE =
            Stream.of(
                            NODE,
                            ProblemMetrics.ALL,
                            GROUPS,
                            CheckMetrics.ALL,
                            REQUESTS,
                            TransactionMetrics.ALL,
                            QueryMetrics.ALL,
                            ServiceMetrics.ALL,
                            DISK,
                            LINKS)
                    .flatMap(List::stream)
                    .toList();

    private Metrics() {}

    /// The metrics of the node, of its program, and of the process.
    public static List<Metric> all(List<Metric> ofProgram) {
        return Stream.of(OF_NODE, ofProgram, ProcessMetrics.ALL).flatMap(List::stream).toList();
    }

    /// A replica that only differs from others makes progress.
    private static double troubled(NodeFigures from) {
        Set<String> mismatches =
                from.checks().stream()
                        .filter(one -> !one.record().mismatches().isEmpty())
                        .map(one -> Mismatch.message(one.group(), one.record().mismatches()))
                        .collect(Collectors.toSet());
        return count(
                from.status().groups(),
                group -> group.trouble().isEmpty() || mismatches.contains(group.trouble()) ? 0 : 1);
    }

    private static Stream<Sample> certificateEnd(NodeFigures from) {
        Instant end = from.certificateEnd();
        return end == null ? Stream.empty() : Stream.of(Sample.of(end.getEpochSecond()));
    }

    private static String javaVersion() {
        return Runtime.version().toString();
    }

    private static <T> double count(List<T> all, ToLongFunction<T> value) {
        return all.stream().mapToLong(value).sum();
    }

    private interface Reader {
        Stream<Sample> read(NodeFigures from);
    }

    private static Metric labelled(
            String name, Kind kind, List<String> labels, String help, Reader reader) {
        return new Metric(name, kind, labels, help, from -> reader.read(from).toList());
    }

    private static Metric link(
            String name, Kind kind, String help, ToDoubleFunction<LinkStats> value) {
        return labelled(
                name,
                kind,
                List.of("peer"),
                help,
                from ->
                        from.links().stream()
                                .map(link ->
                                        Sample.of(
                                                value.applyAsDouble(link),
                                                Long.toString(link.peer().value()))));
    }
}

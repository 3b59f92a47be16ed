package dev.quorate.internal.admin.metrics;

import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.MetadataQuota;
import dev.quorate.internal.metadata.RestorableRange;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.health.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The metrics from the list of problems. Every node reports those of the whole cluster.
final class ProblemMetrics {
    static final List<Metric> ALL =
            List.of(
                    new Metric(
                            "quorate_problems",
                            Kind.GAUGE,
                            List.of("kind", "severity"),
                            "Problems of the whole cluster, as `quorate health` lists them.",
                            ProblemMetrics::counts),
                    new Metric(
                            "quorate_metadata_quota_used_ratio",
                            Kind.GAUGE,
                            List.of("quota"),
                            "Used part of each quota in group 0: locks, sequences, leases, drains,"
                                    + " settings, catalog, clients.",
                            ProblemMetrics::quotas),
                    new Metric(
                            "quorate_client_sessions",
                            Kind.GAUGE,
                            List.of(),
                            "Sessions that clients have for their locks, in the whole cluster.",
                            from ->
                                    List.of(
                                            Sample.of(
                                                    from.metadata()
                                                            .registry()
                                                            .clients()
                                                            .usage()
                                                            .sessions()))),
                    new Metric(
                            "quorate_client_claims",
                            Kind.GAUGE,
                            List.of(),
                            "Locks, candidacies and announcements of clients, held or waiting, in"
                                    + " the whole cluster.",
                            from ->
                                    List.of(
                                            Sample.of(
                                                    from.metadata()
                                                            .registry()
                                                            .clients()
                                                            .claimCount()))),
                    new Metric(
                            "quorate_tls_expiration_timestamp_seconds",
                            Kind.GAUGE,
                            List.of("certificate"),
                            "When each certificate of this node expires, as Unix time: links, ca,"
                                    + " and those in settings.",
                            from ->
                                    from.problems().reports().stream()
                                            .limit(1)
                                            .flatMap(own -> own.host().certificates().stream())
                                            .map(one -> Sample.of(one.endSeconds(), one.name()))
                                            .toList()),
                    new Metric(
                            "quorate_archive_restorable_since_timestamp_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "Every moment from this Unix time to the end of the archive can be"
                                    + " restored; absent if its end cannot.",
                            from ->
                                    RestorableRange.in(from.metadata().settings()).stream()
                                            .filter(RestorableRange::isOpen)
                                            .map(range -> Sample.of(range.fromMicros() / 1_000_000))
                                            .toList()),
                    new Metric(
                            "quorate_standby_lag_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "How long the oldest write that a standby may lack has been waiting; 0"
                                    + " while its source is idle, and absent in other clusters.",
                            from ->
                                    ClosedState.in(from.metadata()) instanceof StandbyState standby
                                            ? List.of(
                                                    Sample.of(
                                                            standby.lagMicros(
                                                                            System
                                                                                            .currentTimeMillis()
                                                                                    * 1_000)
                                                                    / 1e6))
                                            : List.of()),
                    new Metric(
                            "quorate_backup_last_success_timestamp_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "Time of the cluster's last good backup, as Unix time; absent without"
                                    + " one.",
                            from ->
                                    Optional.ofNullable(from.lastBackup()).stream()
                                            .map(last -> Sample.of(last.getEpochSecond()))
                                            .toList()),
                    new Metric(
                            "quorate_backup_last_verified_timestamp_seconds",
                            Kind.GAUGE,
                            List.of(),
                            "Time of the cluster's last backup that was read back intact, as Unix"
                                    + " time; absent without one.",
                            from ->
                                    Optional.ofNullable(
                                                    BackupVerification.in(
                                                                    from.metadata().settings())
                                                            .good())
                                            .stream()
                                            .map(last -> Sample.of(last.getEpochSecond()))
                                            .toList()));

    private ProblemMetrics() {}

    private static List<Sample> quotas(NodeFigures from) {
        long nowMicros = System.currentTimeMillis() * 1_000;
        return Stream.of(MetadataQuota.values())
                .map(quota -> Sample.of(quota.used(from.metadata(), nowMicros), quota.label()))
                .toList();
    }

    /// Also the zeros, so that the series of a solved problem does not vanish.
    private static List<Sample> counts(NodeFigures from) {
        List<Sample> samples = new ArrayList<>();
        for (Problem.Kind kind : Problem.Kind.values()) {
            for (Problem.Severity severity : Problem.Severity.values()) {
                long count =
                        from.problems().problems().stream()
                                .filter(one -> one.kind() == kind && one.severity() == severity)
                                .count();
                samples.add(Sample.of(count, kind.label(), severity.label()));
            }
        }
        return samples;
    }
}

package dev.quorate.internal.admin.metrics;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Mismatch;
import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.node.coordination.ReplicaChecks;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The metrics of the comparison of replicas. Every node reports those of the whole cluster.
final class CheckMetrics {
    /// Limits the time series of a group in which everything differs.
    private static final int SERIES_MAX = 16;

    static final List<Metric> ALL =
            List.of(
                    new Metric(
                            "quorate_check_groups",
                            Kind.GAUGE,
                            List.of("result"),
                            "Data groups of the cluster by the result of their checks: equal,"
                                    + " different, or incomplete, which includes never checked.",
                            from ->
                                    Stream.of(CheckRecord.Verdict.values())
                                            .map(verdict -> groups(from, verdict))
                                            .toList()),
                    new Metric(
                            "quorate_replica_mismatch",
                            Kind.GAUGE,
                            List.of("group", "vshard", "aspect", "replicas"),
                            "1 for each vShard in which replicas differ, at most "
                                    + SERIES_MAX
                                    + " per group; vShard -1 is the group as a whole.",
                            from ->
                                    from.checks().stream()
                                            .flatMap(CheckMetrics::mismatches)
                                            .toList()));

    private CheckMetrics() {}

    private static Sample groups(NodeFigures from, CheckRecord.Verdict verdict) {
        long count =
                from.checks().stream().filter(one -> one.record().verdict() == verdict).count();
        return Sample.of((double) count, verdict.name().toLowerCase(Locale.ROOT));
    }

    private static Stream<Sample> mismatches(ReplicaChecks.GroupReport report) {
        String group = Long.toString(report.group().value());
        List<Sample> samples = new ArrayList<>();
        for (Mismatch one : report.record().mismatches()) {
            for (int vshard : one.vshards()) {
                samples.add(
                        Sample.of(
                                1,
                                group,
                                Integer.toString(vshard),
                                one.aspect().label(),
                                one.describeSides()));
            }
        }
        return samples.stream().limit(SERIES_MAX);
    }
}

package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.RequestHistory.Interval;
import dev.quorate.node.NodeDurations;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Rates and latencies of the last hour, oldest first: the document at `/v1/history`.
///
/// @param cluster the requests of all nodes in `nodes` together
/// @param unanswered nodes whose requests are missing
public record HistoryDocument(
        int stepSeconds, List<RatePoint> cluster, List<NodeRates> nodes, List<Long> unanswered) {
    /// The requests that one node has answered for its clients.
    public record NodeRates(long node, List<RatePoint> points) {}

    /// One step. Latencies are estimated from buckets, and null without requests.
    ///
    /// @param time its end, in seconds since the Unix epoch
    /// @param writes per second
    /// @param reads per second
    public record RatePoint(
            long time,
            double writes,
            double reads,
            @Nullable Long writeP99Micros,
            @Nullable Long readP99Micros) {}

    static HistoryDocument of(Map<NodeId, List<Interval>> answers, List<NodeId> members) {
        TreeMap<Long, Interval> sums = new TreeMap<>();
        List<NodeRates> nodes = new ArrayList<>();
        answers.forEach((id, steps) -> {
            steps.forEach(one -> sums.merge(one.endSeconds(), one, Interval::plus));
            nodes.add(new NodeRates(id.value(), points(steps)));
        });
        // a node that is one step behind has yet to end it; without it the sum would be too low
        if (!sums.isEmpty()) {
            long previous = sums.lastKey() - RequestHistory.STEP_SECONDS;
            if (answers.values().stream()
                    .anyMatch(steps ->
                            !steps.isEmpty() && steps.getLast().endSeconds() == previous)) {
                sums.pollLastEntry();
            }
        }
        return new HistoryDocument(
                RequestHistory.STEP_SECONDS,
                points(sums.values()),
                nodes,
                members.stream()
                        .filter(id -> !answers.containsKey(id))
                        .map(NodeId::value)
                        .toList());
    }

    private static List<RatePoint> points(Collection<Interval> steps) {
        return steps.stream()
                .map(one ->
                        new RatePoint(
                                one.endSeconds(),
                                (double) total(one.writes()) / RequestHistory.STEP_SECONDS,
                                (double) total(one.reads()) / RequestHistory.STEP_SECONDS,
                                p99Micros(one.writes()),
                                p99Micros(one.reads())))
                .toList();
    }

    private static long total(List<Long> counts) {
        return counts.stream().mapToLong(Long::longValue).sum();
    }

    /// Interpolates within the bucket, as Prometheus does.
    private static @Nullable Long p99Micros(List<Long> counts) {
        double left = total(counts) * 0.99;
        if (left == 0) {
            return null;
        }
        long lowNanos = 0;
        for (int i = 0; i < NodeDurations.BOUNDS_NANOS.size(); i++) {
            long highNanos = NodeDurations.BOUNDS_NANOS.get(i);
            if (left <= counts.get(i)) {
                return Math.round(
                        (lowNanos + (highNanos - lowNanos) * left / counts.get(i)) / 1000);
            }
            left -= counts.get(i);
            lowNanos = highNanos;
        }
        return lowNanos / 1000;
    }
}

package dev.quorate.bench;

import dev.quorate.bench.BenchResults.ThreadCost;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;

/// The CPU time of the threads of a cluster over all rounds of one load, and the throughput at
/// which one of them would be busy all the time.
///
/// @param pids of the nodes
/// @param requests that the whole cluster answered meanwhile
record ThreadProfile(
        String system, int groups, Load load, List<Long> pids, ThreadTimes times, long requests) {
    ThreadProfile plus(ThreadProfile other) {
        return new ThreadProfile(
                system, groups, load, pids, times.plus(other.times), requests + other.requests);
    }

    /// One entry for each node and kind of thread that has run.
    List<ThreadCost> costs() {
        List<ThreadCost> costs = new ArrayList<>();
        double perRequest = 1e3 * Math.max(1, requests);
        for (int node = 0; node < pids.size(); node++) {
            for (ThreadKind kind : ThreadKind.values()) {
                LongSummaryStatistics nanos =
                        times.of(pids.get(node), kind).stream()
                                .mapToLong(Long::longValue)
                                .filter(used -> used > 0)
                                .summaryStatistics();
                if (nanos.getCount() > 0) {
                    costs.add(
                            new ThreadCost(
                                    system,
                                    groups,
                                    load.generator(),
                                    load.operation(),
                                    load.outstanding(),
                                    node + 1,
                                    kind.label(),
                                    (int) nanos.getCount(),
                                    nanos.getSum() / perRequest,
                                    nanos.getMax() / perRequest));
                }
            }
        }
        return costs;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s, %d groups, %s %s, %s clients: CPU us per request of the cluster"
                        .formatted(
                                system,
                                groups,
                                load.generator(),
                                load.operation(),
                                load.clients()));
        lines.add("node kind of thread     threads      all  busiest  ceiling/s");
        List<ThreadCost> costs = costs();
        for (ThreadCost cost : costs) {
            lines.add(
                    "%4d %-18s %7d %8.2f %8.2f %10s"
                            .formatted(
                                    cost.node(),
                                    cost.kind(),
                                    cost.threads(),
                                    cost.cpuUsPerOp(),
                                    cost.busiestUsPerOp(),
                                    growsWithLoad(cost) ? "%.0f".formatted(ceiling(cost)) : "-"));
        }
        costs.stream()
                .filter(ThreadProfile::growsWithLoad)
                .max(Comparator.comparingDouble(ThreadCost::busiestUsPerOp))
                .ifPresent(cost ->
                        lines.add(
                                "ceiling with batches of this size: %.0f requests/s, set by one thread (%s) of node %d; without the JIT compilers"
                                        .formatted(ceiling(cost), cost.kind(), cost.node())));
        return lines;
    }

    private static boolean growsWithLoad(ThreadCost cost) {
        return !cost.kind().equals(ThreadKind.JIT.label());
    }

    private static double ceiling(ThreadCost cost) {
        return 1e6 / cost.busiestUsPerOp();
    }
}

package dev.quorate.internal.admin.metrics;

import java.util.List;

/// The metrics of queries over many vShards.
final class QueryMetrics {
    static final List<Metric> ALL =
            List.of(
                    Metric.counter(
                            "quorate_queries_total",
                            "Gathers, calls, streams and jobs that this node has coordinated.",
                            from -> from.queries().started()),
                    Metric.counter(
                            "quorate_query_failures_total",
                            "Those of them that have failed or lacked vShards.",
                            from -> from.queries().failed()),
                    Metric.gauge(
                            "quorate_queries_running",
                            "Queries that this node coordinates now.",
                            from -> from.queries().running()),
                    Metric.counter(
                            "quorate_query_retries_total",
                            "Requests for vShards that an earlier request had not served.",
                            from -> from.queries().retries()),
                    Metric.counter(
                            "quorate_query_hedges_total",
                            "Requests to other replicas because the first one was slow.",
                            from -> from.queries().hedges()),
                    Metric.counter(
                            "quorate_query_restarts_total",
                            "Jobs that began again because a node had lost its part.",
                            from -> from.queries().restarts()),
                    Metric.gauge(
                            "quorate_query_open_views",
                            "Views that the queries of any node hold on this one.",
                            from -> from.queries().openViews()),
                    Metric.gauge(
                            "quorate_query_memory_bytes",
                            "Memory that queries have reserved on this node.",
                            from -> from.queries().memoryBytes()),
                    Metric.gauge(
                            "quorate_query_spill_bytes",
                            "Size of the spill files of queries.",
                            from -> from.queries().spillBytes()),
                    Metric.counter(
                            "quorate_query_spilled_bytes_total",
                            "Bytes that queries have written to spill files.",
                            from -> from.queries().spilledBytes()),
                    Metric.counter(
                            "quorate_query_result_bytes_total",
                            "Bytes of results that this node has received for its queries.",
                            from -> from.queries().resultBytes()));

    private QueryMetrics() {}
}

package dev.quorate.node;

import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;

/// The queries of one node, for its metrics. Counters begin at its start.
///
/// @param running queries that it coordinates now
/// @param failed those that have ended with an error or lacked vShards
/// @param restarts jobs that began again after a node had lost its part
/// @param openViews views that queries of any coordinator hold here
/// @param spillBytes size of the spill files now
/// @param spilledBytes all that was written to them
/// @param resultBytes results of gathers and rounds that it has received as a coordinator
public record QueryStatus(
        int running,
        long started,
        long failed,
        long retries,
        long hedges,
        long restarts,
        long openViews,
        long memoryBytes,
        long spillBytes,
        long spilledBytes,
        long resultBytes) {
    /// A query in progress.
    ///
    /// @param name of its function; `job` or `stream` for several
    public record Running(
            long id,
            NodeId coordinator,
            String name,
            Duration age,
            int vshards,
            String traceContext) {}

    /// The queries of the whole cluster.
    ///
    /// @param unanswered nodes whose queries are not known
    public record Listing(List<Running> queries, List<NodeId> unanswered) {}
}

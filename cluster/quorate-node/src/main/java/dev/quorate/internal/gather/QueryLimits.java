package dev.quorate.internal.gather;

/// The limits of queries on one node.
///
/// @param queriesMax queries that it coordinates, and as many that it works for
/// @param memoryBytes for all queries; one may use half of it
/// @param spillBytes for all spill files
/// @param pageBytes unit in which large requests and replies are pulled; the same on all nodes
/// @param resultBytes largest request, and largest reply of one node
/// @param leaseNanos time after which a node drops the work, views and files of a silent caller
public record QueryLimits(
        int queriesMax,
        long memoryBytes,
        long spillBytes,
        int pageBytes,
        int resultBytes,
        long leaseNanos) {
    /// The limits with the default sizes of messages.
    public static QueryLimits of(int queriesMax, long memoryBytes, long spillBytes) {
        return new QueryLimits(
                queriesMax, memoryBytes, spillBytes, 64 << 10, 16 << 20, 10_000_000_000L);
    }

    /// Largest content that is sent without a pull.
    int inlineBytes() {
        return pageBytes / 16;
    }

    /// Largest message: a request or result with its header or receipt.
    int messageBytes() {
        return resultBytes + (1 << 20);
    }
}

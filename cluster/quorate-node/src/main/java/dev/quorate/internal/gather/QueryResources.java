package dev.quorate.internal.gather;

import dev.quorate.api.Outcome;
import dev.quorate.query.QueryFailure;
import java.util.HashMap;
import java.util.Map;

/// The memory and spill space that the queries of a node have reserved (rule Q7). Thread-safe.
public final class QueryResources {
    private final QueryLimits limits;
    private final SpillFiles files;
    private final Map<Long, Long> bytesByQuery = new HashMap<>();
    private long memoryBytes;
    private long spillBytes;
    private long spilledBytes;

    /// Creates the account of a node.
    public QueryResources(QueryLimits limits, SpillFiles files) {
        this.limits = limits;
        this.files = files;
    }

    /// The limit of a query that asks for so much.
    public long bytesMax(long askedBytes) {
        return Math.min(askedBytes, limits.memoryBytes() / 2);
    }

    /// Memory that is reserved now.
    public synchronized long memoryBytes() {
        return memoryBytes;
    }

    /// Size of the spill files now.
    public synchronized long spillBytes() {
        return spillBytes;
    }

    /// All that was ever written to spill files.
    public synchronized long spilledBytes() {
        return spilledBytes;
    }

    SpillFiles files() {
        return files;
    }

    /// Reserves memory while the query and the node stay within a part of their limits.
    ///
    /// @param divisor 2 for half of them
    synchronized boolean tryReserve(long query, long bytesMax, long bytes, int divisor) {
        boolean fits =
                bytesByQuery.getOrDefault(query, 0L) + bytes <= bytesMax / divisor
                        && memoryBytes + bytes <= limits.memoryBytes() / divisor;
        if (fits) {
            add(query, bytes);
        }
        return fits;
    }

    synchronized void reserve(long query, long bytesMax, long bytes) {
        if (tryReserve(query, bytesMax, bytes, 1)) {
            return;
        }
        throw bytesByQuery.getOrDefault(query, 0L) + bytes > bytesMax
                ? QueryFailure.permanent(
                        Outcome.Code.REFUSED,
                        "the query needs more than its %d bytes of memory; narrow it, or raise its limit and queries.memory"
                                .formatted(bytesMax))
                : QueryFailure.temporary(
                        Outcome.Code.OVERLOADED,
                        "other queries use the memory; try again later, or raise queries.memory");
    }

    synchronized void add(long query, long bytes) {
        memoryBytes += bytes;
        if (bytesByQuery.merge(query, bytes, Long::sum) == 0) {
            bytesByQuery.remove(query);
        }
    }

    /// Reserves space in spill files; returns it if negative.
    synchronized void addSpill(long bytes) {
        if (spillBytes + bytes > limits.spillBytes()) {
            throw QueryFailure.permanent(
                    Outcome.Code.REFUSED,
                    "spill files would exceed %d bytes; narrow the query, or raise queries.spill"
                            .formatted(limits.spillBytes()));
        }
        spillBytes += bytes;
        spilledBytes += Math.max(0, bytes);
    }
}

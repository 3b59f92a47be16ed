package dev.quorate.internal.node.query;

import java.util.HashMap;
import java.util.Map;

/// The queries that a node coordinates, or those that it works for (rule G1). Where others have
/// taken all places, a caller still gets a few. Not thread-safe.
final class QueryPlaces {
    /// The higher bits of a query's id stand for its caller, and for the node that has it.
    private static final int SERIAL_BITS = 48;

    private static final int RESERVED_DIVISOR = 32;

    private final int queriesMax;

    /// The uses of each query, and the queries of each caller.
    private final Map<Long, Integer> uses = new HashMap<>();

    private final Map<Long, Integer> byCaller = new HashMap<>();

    QueryPlaces(int queriesMax) {
        this.queriesMax = queriesMax;
    }

    /// @param caller 0 for the node's own code
    static long idOf(long serial, long caller) {
        return serial ^ ((Long.hashCode(caller) & 0x7fffL) << SERIAL_BITS);
    }

    static long callerOf(long query) {
        return query >>> SERIAL_BITS;
    }

    boolean admits(long query) {
        return uses.size() < queriesMax
                || uses.containsKey(query)
                || (uses.size() < 2L * queriesMax
                        && byCaller.getOrDefault(callerOf(query), 0)
                                < queriesMax / RESERVED_DIVISOR);
    }

    void add(long query) {
        if (uses.merge(query, 1, Integer::sum) == 1) {
            byCaller.merge(callerOf(query), 1, Integer::sum);
        }
    }

    void remove(long query) {
        if (decrement(uses, query)) {
            var _ = decrement(byCaller, callerOf(query));
        }
    }

    /// @return whether that was the last
    private static boolean decrement(Map<Long, Integer> counts, long key) {
        return counts.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1) == null;
    }
}

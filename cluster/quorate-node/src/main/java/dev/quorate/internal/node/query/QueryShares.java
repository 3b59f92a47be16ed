package dev.quorate.internal.node.query;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;

/// Limits the queries that one caller runs at a time, so that it takes neither all places of a node
/// nor all turns of its query threads (rule G1). Thread-safe.
final class QueryShares {
    static final int THREADS_MAX = 8;

    private final Map<Long, Share> byCaller = new HashMap<>();

    /// A thread counts once, so that it can nest its queries.
    private static final class Share {
        final Map<Object, Integer> holders = new HashMap<>();
        final SequencedMap<Object, CompletableFuture<Boolean>> waiting = new LinkedHashMap<>();
    }

    /// Asks for a place. [#leave] must follow, also if the thread stops waiting for the future.
    synchronized CompletableFuture<Boolean> enter(long caller, Object thread) {
        Share share = byCaller.computeIfAbsent(caller, _ -> new Share());
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        if (share.holders.containsKey(thread) || share.holders.size() < THREADS_MAX) {
            share.holders.merge(thread, 1, Integer::sum);
            turn.complete(true);
        } else {
            share.waiting.put(thread, turn);
        }
        return turn;
    }

    synchronized void leave(long caller, Object thread) {
        Share share = Objects.requireNonNull(byCaller.get(caller));
        if (share.waiting.remove(thread) == null) {
            share.holders.computeIfPresent(thread, (_, count) -> count == 1 ? null : count - 1);
        }
        if (share.holders.size() < THREADS_MAX && !share.waiting.isEmpty()) {
            var next = share.waiting.pollFirstEntry();
            share.holders.put(next.getKey(), 1);
            next.getValue().complete(true);
        } else if (share.holders.isEmpty()) {
            byCaller.remove(caller);
        }
    }
}

package dev.quorate.internal.service;

import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Predicate;

/// Older changes of the keys that are watched at this replica, so that writes to other keys do not
/// displace them. Not a part of the replicated state.
final class WatchedKeys {
    /// Memory for the names of keys; those that were not asked for longest are dropped.
    private static final int NAMES_BYTES_MAX = 4 << 20;

    private static final int NAME_OVERHEAD_BYTES = 96;

    private final LinkedHashMap<Bytes, Long> completeAfter = new LinkedHashMap<>();
    private final ChangeHistory older;
    private int namesBytes;
    private int namesBytesMax = NAMES_BYTES_MAX;

    WatchedKeys(int bytesMax) {
        older =
                new ChangeHistory(
                        0,
                        bytesMax,
                        gone ->
                                completeAfter.computeIfPresent(
                                        gone.key(), (_, index) -> Math.max(index, gone.index())));
    }

    /// See [KeyHistory#share].
    void share(int bytesMax, int groups) {
        older.limit(bytesMax * groups);
        namesBytesMax = NAMES_BYTES_MAX * groups;
    }

    /// Keeps the changes of a key from now on.
    ///
    /// @param keptAfter the group's history has all its changes after this index
    /// @return the index after which that history and this one have all of them
    long watch(Bytes key, long keptAfter) {
        Long known = completeAfter.get(key);
        long index = known == null ? keptAfter : Math.min(known, keptAfter);
        completeAfter.putLast(key, index);
        namesBytes += known == null ? bytesOf(key) : 0;
        while (namesBytes > namesBytesMax) {
            namesBytes -= bytesOf(completeAfter.pollFirstEntry().getKey());
        }
        return index;
    }

    void forget(Predicate<Change> isForgotten) {
        older.forget(isForgotten);
    }

    boolean isEmpty() {
        return completeAfter.isEmpty();
    }

    private static int bytesOf(Bytes key) {
        return NAME_OVERHEAD_BYTES + key.length();
    }

    /// Receives a change that the group's history has dropped.
    void offer(Change change) {
        if (!completeAfter.isEmpty() && completeAfter.containsKey(change.key())) {
            older.add(change);
        }
    }

    List<Change> kept(long after, Bytes key) {
        return older.kept(after, key);
    }
}

package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The rows that one group has read or changed lately, in two generations. Changes go to the newer
/// one; a row that is read again moves there. Only the older one is ever dropped, and only when the
/// engine has all of its rows.
///
/// One thread at a time uses it; any other may [#shrink] it.
final class RowCache {

    /// Memory of a sorted row besides its content.
    private static final int SORTED_ROW_BYTES = 170;

    /// Sorted changes are objects, so fewer of them are kept.
    private static final long SORTED_BYTES_MAX = 1 << 20;

    /// Larger values are cached only when they are written.
    private static final int READ_BYTES_MAX = 256 << 10;

    private static final int IDLE_ROUNDS_MAX = 16;

    private final CacheMemory memory;
    private RowTable newer;
    private RowTable older;

    /// Changes from before the last scan. Most changes are never scanned, and so never sorted.
    private final NavigableMap<Bytes, Optional<Bytes>> sorted = new TreeMap<>(RowOrder.UNSIGNED);

    private long sortedBytes;

    /// Changes that were taken, and that the engine does not have yet.
    private @Nullable RowBatch taken;

    /// Whether the engine has refused changes: they may be in either generation.
    private boolean hasRefused;

    private int idleRounds;

    RowCache(CacheMemory memory) {
        this.memory = memory;
        newer = new RowTable(memory);
        older = new RowTable(memory);
    }

    /// The value of a row; null if there is none.
    ///
    /// @param engine is asked for a row that is not in the cache
    @Nullable Bytes get(Bytes key, RowSource engine) {
        int hash = RowTable.hash(key);
        Bytes value;
        int row;
        synchronized (this) {
            idleRounds = 0;
            row = newer.find(key, hash);
            if (row != RowTable.NONE) {
                return newer.value(row);
            }
            row = older.find(key, hash);
            value = row == RowTable.NONE ? null : older.value(row);
        }
        if (row == RowTable.NONE) {
            value = engine.get(key);
        }
        if (value != null && value.length() <= READ_BYTES_MAX) {
            keep(key, hash, value);
        }
        return value;
    }

    private void keep(Bytes key, int hash, Bytes value) {
        memory.reclaim();
        synchronized (this) {
            if (!hasChanges() && shouldAge()) {
                age();
            }
            if (!memory.isFull()) {
                newer.put(key, hash, value, /* isChange= */ false);
            }
        }
    }

    /// Changes rows; an empty value means that the row is removed.
    synchronized void change(Map<Bytes, Optional<Bytes>> rows) {
        idleRounds = 0;
        for (Map.Entry<Bytes, Optional<Bytes>> row : rows.entrySet()) {
            newer.put(
                    row.getKey(),
                    RowTable.hash(row.getKey()),
                    row.getValue().orElse(null),
                    /* isChange= */ true);
        }
    }

    /// The changes that were not taken, by key.
    synchronized NavigableMap<Bytes, Optional<Bytes>> sortedChanges() {
        newer.takeChanges((arena, row) ->
                sort(
                        Bytes.wrap(arena.key(row)),
                        Optional.ofNullable(arena.value(row)).map(Bytes::wrap)));
        return sorted;
    }

    private void sort(Bytes key, Optional<Bytes> value) {
        Optional<Bytes> old = sorted.put(key, value);
        long more = bytes(key, value) - (old == null ? 0 : bytes(key, old));
        sortedBytes += more;
        memory.count(more);
    }

    private static long bytes(Bytes key, Optional<Bytes> value) {
        return (long) SORTED_ROW_BYTES + key.length() + value.map(Bytes::length).orElse(0);
    }

    /// Whether the engine has refused the changes that were taken last.
    synchronized boolean hasRefused() {
        return hasRefused;
    }

    synchronized boolean hasChanges() {
        return newer.changedBytes() > 0 || !sorted.isEmpty();
    }

    /// Whether the changes should be taken now: they are large, or their memory is needed.
    synchronized boolean isDue() {
        return newer.changedBytes() > memory.changedBytesMax()
                || sortedBytes > SORTED_BYTES_MAX
                || shouldAge();
    }

    /// Whether the owner must write its changes before it adds more.
    synchronized boolean isOverBudget() {
        return memory.isFull() && !memory.isSmall(newer.bytes() + older.bytes() + sortedBytes);
    }

    private boolean shouldAge() {
        return older.isEmpty() && memory.isShort() && !memory.isSmall(newer.bytes());
    }

    /// Takes the changes. Their rows stay in the cache until [#written] or [#refused], one of which
    /// must follow before the next call.
    synchronized RowBatch takeChanges() {
        boolean ages = shouldAge();
        RowBatch batch = new RowBatch(memory);
        sorted.forEach(batch::add);
        clearSorted();
        newer.takeChanges(batch::add);
        taken = batch;
        if (ages) {
            age();
        }
        return batch;
    }

    /// The engine has the taken changes. Any thread.
    @SuppressWarnings("ReferenceEquality")
    synchronized void written(RowBatch batch) {
        if (taken == batch) {
            taken = null;
        }
    }

    /// The taken changes count as not taken, unless there are later ones.
    synchronized void refused(RowBatch batch) {
        NavigableMap<Bytes, Optional<Bytes>> later = new TreeMap<>(sorted);
        batch.forEach(
                (key, value) -> sort(Bytes.wrap(key), Optional.ofNullable(value).map(Bytes::wrap)));
        later.forEach(this::sort);
        taken = null;
        hasRefused = true;
    }

    /// The memory that [#shrink] can free, doubled for each call since the cache was last used.
    synchronized long weigh() {
        long weight = mayShrink() ? (newer.bytes() + older.bytes()) << idleRounds : 0;
        idleRounds = Math.min(IDLE_ROUNDS_MAX, idleRounds + 1);
        return weight;
    }

    private boolean mayShrink() {
        return taken == null && !hasRefused && (!older.isEmpty() || !hasChanges());
    }

    /// Drops the older generation; if it is empty, the newer one. Any thread.
    synchronized void shrink() {
        if (mayShrink()) {
            (older.isEmpty() ? newer : older).clear();
        }
    }

    private void age() {
        RowTable empty = older;
        older = newer;
        newer = empty;
    }

    /// Drops all rows, also changed ones.
    synchronized void clear() {
        newer.clear();
        older.clear();
        clearSorted();
    }

    private void clearSorted() {
        sorted.clear();
        memory.count(-sortedBytes);
        sortedBytes = 0;
        hasRefused = false;
    }
}

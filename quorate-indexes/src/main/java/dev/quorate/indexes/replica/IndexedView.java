package dev.quorate.indexes.replica;

import dev.quorate.types.VShardSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The indexes as a view has pinned them: a reader that is no newer than its rows, and the keys
/// that have changed in between (rule X2). Thread-safe.
final class IndexedView implements AutoCloseable {
    final MarkedRows rows;
    final PinnedIndex pinned;
    private final int changedMax;
    private @Nullable Map<String, Set<String>> changed;
    private boolean hasRead;

    IndexedView(MarkedRows rows, PinnedIndex pinned, int changedMax) {
        this.rows = rows;
        this.pinned = pinned;
        this.changedMax = changedMax;
    }

    IndexState.Progress progressOf(ColumnIndex index) {
        return pinned.state().of(index, rows.marks());
    }

    /// The vShards among some in which an index is complete (rule X6).
    VShardSet readyIn(ColumnIndex index, VShardSet asked) {
        IndexState.Progress progress = progressOf(index);
        return progress.isReady()
                ? asked
                : VShardSet.of(
                        asked.toList().stream()
                                .filter(one -> one.value() < progress.vshards())
                                .toList());
    }

    /// The keys whose documents may be wrong; null if there are too many.
    synchronized @Nullable Set<String> changedIn(ColumnIndex index) {
        if (!hasRead) {
            changed = rows.changedSince(pinned.state().position(), changedMax);
            hasRead = true;
        }
        return changed == null ? null : changed.getOrDefault(index.table().type().name(), Set.of());
    }

    @Override
    public void close() {
        pinned.close();
    }
}

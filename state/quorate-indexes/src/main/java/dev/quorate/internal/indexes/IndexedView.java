package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import dev.quorate.query.TableScan;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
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

    /// Whether it is being compared with its rows after a change of the program (rule X10).
    boolean isAudited(ColumnIndex index) {
        IndexState.Progress audit = pinned.state().progress().get(index.auditField());
        return audit != null && !audit.isReady();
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

    /// Names a row that an index has as null, since the query may never read it (rule X8).
    ///
    /// @throws QueryFailure if that cannot be decoded at all (rule V2)
    void reportUnfit(ColumnIndex index, Budget budget) throws IOException {
        Set<String> outdated = Objects.requireNonNullElse(changedIn(index), Set.of());
        String unreadable =
                IndexDocuments.firstUnfit(pinned.reader(), index.unreadableTerm(), outdated);
        if (!unreadable.isEmpty()) {
            throw UnfitValues.failure(unreadable);
        }
        String unfit = IndexDocuments.firstUnfit(pinned.reader(), index.field(), outdated);
        if (!unfit.isEmpty()) {
            budget.report(
                    new TableScan(index.table().declared().name(), index.columnNames(), 0, unfit));
        }
    }

    @Override
    public void close() {
        pinned.close();
    }
}

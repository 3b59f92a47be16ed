package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.query.TableScan;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The indexes as a query has pinned them: stores that are no newer than its rows, and the keys
/// that have changed in between (rule X2).
abstract sealed class IndexedView implements AutoCloseable permits FrozenIndexes, LaneIndexes {
    final FrozenRows rows;
    final KeyMarks.Frozen marks;
    final Pins pins;

    /// What the indexers of a replica have published.
    ///
    /// @param terms null if there are no ordered indexes, or they cannot be read
    /// @param documents the same for the other indexes
    /// @param program see [IndexEnvironment#program]
    record Pins(
            PinnedIndex.@Nullable Terms terms,
            PinnedIndex.@Nullable Documents documents,
            Supplier<String> program) {
        void close() {
            if (documents != null) {
                documents.close();
            }
        }
    }

    IndexedView(FrozenRows rows, KeyMarks.Frozen marks, Pins pins) {
        this.rows = rows;
        this.marks = marks;
        this.pins = pins;
    }

    /// The live terms of a pinned ordered index; null if too many keys have changed.
    abstract @Nullable LiveTerms terms(ColumnIndex index, Budget budget);

    /// The outdated documents of a pinned index; null if too many keys have changed.
    ///
    /// @param isNeeded tells the changed rows that need their present entries
    abstract @Nullable List<RecentDocuments.Difference> differences(
            ColumnIndex index, Predicate<TableRow> isNeeded, Budget budget) throws IOException;

    /// Counts work, in units of one term.
    ///
    /// @throws dev.quorate.query.QueryFailure if that is too much for a lane
    abstract void spend(long units);

    final IndexState stateOf(ColumnIndex index) {
        PinnedIndex pinned = index.isOrdered() ? pins.terms() : pins.documents();
        return pinned == null || !pinned.isIntact() ? IndexState.EMPTY : pinned.state();
    }

    final IndexState.Progress progressOf(ColumnIndex index) {
        return stateOf(index).of(index, marks);
    }

    /// Whether the running program has derived or compared all its entries (rule X10).
    final boolean isCompared(ColumnIndex index) {
        IndexState.Progress audit = stateOf(index).progress().get(index.auditField());
        return audit != null && audit.isReady() && audit.fingerprint().equals(pins.program().get());
    }

    /// The vShards among some in which an index is complete (rule X6).
    final VShardSet readyIn(ColumnIndex index, VShardSet asked) {
        IndexState.Progress progress = progressOf(index);
        return progress.isReady()
                ? asked
                : VShardSet.of(
                        asked.toList().stream()
                                .filter(one -> one.value() < progress.vshards())
                                .toList());
    }

    /// Reads an entity for a query, and counts it in the receipt; null if it is not stored.
    final @Nullable StoredRow entity(ColumnIndex index, String key, Budget budget) {
        budget.check();
        StoredRow row = new StoredTable(index.table(), rows).entity(key);
        spend(LaneIndexes.costOf(row));
        budget.report(new TableScan(index.table().declared().name(), index.columnNames(), 1, ""));
        return row;
    }

    @Override
    public final void close() {
        pins.close();
    }
}

package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.indexes.EditedItems;
import dev.quorate.internal.kvsim.indexes.IndexedItems;
import dev.quorate.internal.sim.SimCluster;
import java.util.Locale;
import java.util.Map;

/// Tables of entities under faults, moves, snapshots, rollouts and rollbacks. Indexes, scans and
/// handlers must give the same rows, and every index must become ready.
///
/// Rule X1: otherwise a slow index would stop writes. Rule X2: otherwise a lookup would miss an
/// acknowledged write. Rule X3: otherwise a crash would leave writes out of an index. Rule X4:
/// otherwise an index would have entries that its rows have lost. Rule X5: otherwise an index would
/// miss the writes during a rollback. Rule X6: otherwise a new index would give partial answers.
public enum IndexScenario implements CountingScenario {
    /// Some runs roll out other indexes, and some starts have no tables at all.
    INDEXES,

    /// At the end all entities are deleted, and the archive is restored to a point in time.
    INDEXES_RESTORE,

    /// Writes change single columns, and sums run beside transfers.
    INDEXES_EDITS;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        return this == INDEXES_EDITS
                ? EditedItems.play(cluster)
                : IndexedItems.play(cluster, this == INDEXES_RESTORE);
    }
}

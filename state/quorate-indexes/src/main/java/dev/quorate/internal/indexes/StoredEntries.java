package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the entries of entities in a store of indexes, and compares them with rows. Not
/// thread-safe.
interface StoredEntries {
    /// Receives entries.
    interface Visitor {
        void entry(String key, long hash) throws IOException;
    }

    /// Receives a key whose entry is wrong.
    interface Difference {
        /// One key.
        ///
        /// @param entry null if it should have none
        void found(String key, ColumnIndex.@Nullable Entry entry) throws IOException;
    }

    /// Visits the entries in a range of keys of a vShard, in any order.
    ///
    /// @param after exclusive; null for the start
    /// @param last inclusive; null for the end
    void visit(
            ColumnIndex index,
            int vshard,
            @Nullable Bytes after,
            @Nullable Bytes last,
            Visitor visitor)
            throws IOException;

    /// A vShard from this one on, before which the index has no entry; at most [VShardId#COUNT].
    int firstUsed(ColumnIndex index, int vshard) throws IOException;

    /// The first vShard after one that may have an entity or an entry; [VShardId#COUNT] for none.
    /// Most belong to other groups.
    default int nextUsed(List<ColumnIndex> indexes, int vshard, FrozenRows frozen)
            throws IOException {
        int[] next = {VShardId.COUNT};
        frozen.view()
                .scan(
                        frozen.rows().entityFrom(vshard + 1, Bytes.EMPTY),
                        frozen.rows().entityFrom(VShardId.COUNT, Bytes.EMPTY),
                        (row, _) -> {
                            next[0] = Rows.shardOf(row);
                            return false;
                        });
        for (ColumnIndex index : indexes) {
            next[0] =
                    next[0] == vshard + 1
                            ? next[0]
                            : Math.min(next[0], firstUsed(index, vshard + 1));
        }
        return next[0];
    }

    /// Compares an index with a page of its rows. That builds, repairs and checks it.
    ///
    /// @param after as for the page
    default void compare(
            ColumnIndex index,
            int vshard,
            @Nullable Bytes after,
            StoredTable.Page page,
            StoredRow.Unfit unfit,
            Difference differences)
            throws IOException {
        Map<String, ColumnIndex.@Nullable Entry> values = new LinkedHashMap<>();
        Set<String> right = new HashSet<>();
        page.rows().forEach(row -> values.put(row.key, index.entryOf(row, unfit)));
        visit(
                index,
                vshard,
                after,
                page.last(),
                (key, hash) -> {
                    ColumnIndex.Entry value = values.get(key);
                    if (value == null) {
                        differences.found(key, null);
                    } else if (value.hash() == hash) {
                        right.add(key);
                    }
                });
        for (Map.Entry<String, ColumnIndex.@Nullable Entry> row : values.entrySet()) {
            if (row.getValue() != null && !right.contains(row.getKey())) {
                differences.found(row.getKey(), row.getValue());
            }
        }
    }
}

package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.machine.FrozenRows;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The rows of a replica at one moment, with their marks.
///
/// @param lastWrite of the engine, which has all of these rows
record MarkedRows(FrozenRows frozen, KeyMarks.Frozen marks, long lastWrite, RecentWrites recent) {
    /// Of rows that were frozen just now.
    MarkedRows(FrozenRows frozen, KeyMarks.Frozen marks, RecentWrites recent) {
        this(frozen, marks, frozen.engine().engine().lastWrite(), recent);
    }

    /// The keys that have changed since a position, by type; null if they are more than `max`.
    @Nullable Map<String, Set<String>> changedSince(long position, int max) {
        Map<String, Set<String>> changed = new HashMap<>();
        int[] count = {0};
        var _ =
                marks.visit(
                        frozen.view(),
                        position,
                        names -> {
                            for (EntityName name : names) {
                                count[0] +=
                                        changed.computeIfAbsent(
                                                                name.type(),
                                                                _ -> new LinkedHashSet<>())
                                                        .add(name.name().toUtf8())
                                                ? 1
                                                : 0;
                            }
                            return count[0] <= max;
                        });
        return count[0] > max ? null : changed;
    }
}

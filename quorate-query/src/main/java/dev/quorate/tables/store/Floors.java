package dev.quorate.tables.store;

import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The lowest value that each vShard accepts in a table with a retention.
final class Floors {
    private final SortedMap<VShardId, SortedMap<String, TableChange.Floor>> floors =
            new TreeMap<>();

    TableChange.@Nullable Floor of(VShardId vshard, String table) {
        return floors.getOrDefault(vshard, Collections.emptySortedMap()).get(table);
    }

    /// Takes the bounds among some changes.
    void apply(List<TableChange> changes) {
        for (TableChange change : changes) {
            if (change instanceof TableChange.Floor floor) {
                floors.computeIfAbsent(floor.vshard(), _ -> new TreeMap<>())
                        .merge(
                                floor.table(),
                                floor,
                                (old, next) -> next.least() > old.least() ? next : old);
            } else if (change instanceof TableChange.Clear(VShardId vshard, String table)) {
                floors.getOrDefault(vshard, new TreeMap<>()).remove(table);
            }
        }
    }

    void remove(VShardId vshard) {
        floors.remove(vshard);
    }

    void clear() {
        floors.clear();
    }

    List<TableChange.Floor> all() {
        return floors.values().stream().flatMap(tables -> tables.values().stream()).toList();
    }
}

package dev.quorate.tables.store;

import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The lowest values that each vShard accepts in the columns of its tables.
final class Floors {
    private final SortedMap<VShardId, SortedMap<String, TableChange.Floor>> floors =
            new TreeMap<>();

    List<TableChange.Floor> of(VShardId vshard, String table) {
        return floors.getOrDefault(vshard, Collections.emptySortedMap()).values().stream()
                .filter(floor -> floor.table().equals(table))
                .toList();
    }

    /// Takes the bounds among some changes.
    void apply(List<TableChange> changes) {
        for (TableChange change : changes) {
            if (change instanceof TableChange.Floor floor) {
                floors.computeIfAbsent(floor.vshard(), _ -> new TreeMap<>())
                        .merge(
                                floor.name(),
                                floor,
                                (old, next) -> next.least() > old.least() ? next : old);
            } else if (change instanceof TableChange.Clear(VShardId vshard, String table)) {
                floors.getOrDefault(vshard, new TreeMap<>())
                        .values()
                        .removeIf(floor -> floor.table().equals(table));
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

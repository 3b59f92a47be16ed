package dev.quorate.tables.store;

import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The declarations of one group's vShards. Each is kept once, with the vShards that have it. A
/// [#frozen] copy is thread-safe.
final class Declarations {
    // the lists are immutable, and ordered by their first vShard
    private final SortedMap<String, List<TableChange.Declare>> tables = new TreeMap<>();
    private @Nullable Declarations frozen;

    Declaration of(VShardId vshard, String table) {
        for (TableChange.Declare known : tables.getOrDefault(table, List.of())) {
            if (known.vshards().contains(vshard.value())) {
                return known.declaration();
            }
        }
        return Declaration.none(table);
    }

    /// The declarations of a table in some vShards.
    List<TableChange.Declare> within(VShardSet vshards, String table) {
        return tables.getOrDefault(table, List.of()).stream()
                .map(known ->
                        new TableChange.Declare(
                                known.vshards().intersection(vshards), known.declaration()))
                .filter(known -> !known.vshards().isEmpty())
                .toList();
    }

    /// The declarations for all tables.
    List<TableChange.Declare> within(VShardSet vshards) {
        return tables.keySet().stream().flatMap(table -> within(vshards, table).stream()).toList();
    }

    /// Takes the declarations among some changes.
    void apply(List<TableChange> changes) {
        for (TableChange change : changes) {
            if (change instanceof TableChange.Declare next) {
                String table = next.declaration().table().name();
                store(
                        table,
                        merge(within(VShardSet.ALL.minus(next.vshards()), table), List.of(next)));
            }
        }
    }

    /// Unites the vShards of equal declarations.
    static List<TableChange.Declare> merge(
            List<TableChange.Declare> left, List<TableChange.Declare> right) {
        Map<Declaration, VShardSet> all = new LinkedHashMap<>();
        Stream.concat(left.stream(), right.stream())
                .forEach(one -> all.merge(one.declaration(), one.vshards(), VShardSet::union));
        return all.entrySet().stream()
                .map(one -> new TableChange.Declare(one.getValue(), one.getKey()))
                .toList();
    }

    private void store(String table, List<TableChange.Declare> known) {
        frozen = null;
        tables.put(
                table,
                known.stream()
                        .sorted(Comparator.comparingInt(one -> one.vshards().next(0)))
                        .toList());
    }

    void remove(VShardSet vshards) {
        VShardSet others = VShardSet.ALL.minus(vshards);
        List.copyOf(tables.keySet()).forEach(table -> store(table, within(others, table)));
    }

    /// A copy that later changes do not affect.
    Declarations frozen() {
        if (frozen == null) {
            frozen = new Declarations();
            frozen.tables.putAll(tables);
        }
        return frozen;
    }
}

package dev.quorate.entities.machine;

import dev.quorate.entity.EntitySize;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.GroupState;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The functions with which a node reads the entities of all groups.
final class EntityQueries {
    /// See [EntityHost#scan].
    static final ScanOperation<FrozenEntities, Bytes, Map.Entry<String, Bytes>> EACH =
            new Each(
                    "quorate.entities.each",
                    FrozenEntities.class,
                    Formats.BYTES,
                    Formats.of(
                            (out, row) -> out.text(row.getKey()).bytes(row.getValue()),
                            in -> Map.entry(in.text(), in.bytes())));

    /// See [EntityHost#sizesOfGroups].
    static final GatherOperation<GroupState, Long, SortedMap<String, EntitySize>> SIZES =
            GatherOperation.of(
                    "quorate.entities.sizes",
                    GroupState.class,
                    Formats.LONG,
                    Formats.of(
                            (out, sizes) ->
                                    sizes.forEach((type, size) ->
                                            out.text(type).i64(size.count()).i64(size.bytes())),
                            EntityQueries::readSizes),
                    // a group is asked again for vShards that it has just received
                    (group, mask, _, _) ->
                            mask.next(0) == group.readable().next(0)
                                    ? ((EntityMachine) group.machine()).sizes()
                                    : new TreeMap<>(),
                    (_, left, right) -> sum(left, right));

    private record Each(
            String name,
            Class<FrozenEntities> viewType,
            Codec<Bytes> requests,
            Codec<Map.Entry<String, Bytes>> results)
            implements ScanOperation<FrozenEntities, Bytes, Map.Entry<String, Bytes>> {
        @Override
        public Iterator<Map.Entry<String, Bytes>> run(
                FrozenEntities view, VShardSet vshards, Bytes request, Budget budget) {
            return view.askEach(request, vshards, budget);
        }
    }

    private EntityQueries() {}

    private static SortedMap<String, EntitySize> readSizes(BytesReader in) {
        SortedMap<String, EntitySize> sizes = new TreeMap<>();
        while (in.hasMore()) {
            sizes.put(in.text(), new EntitySize(in.i64(), in.i64()));
        }
        return sizes;
    }

    /// Adds to the first argument.
    static SortedMap<String, EntitySize> sum(
            SortedMap<String, EntitySize> sum, SortedMap<String, EntitySize> more) {
        more.forEach((type, size) -> sum.merge(type, size, EntitySize::plus));
        return sum;
    }
}

package dev.quorate.internal.entities;

import dev.quorate.entity.EntitySize;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.views.GroupState;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.NodeOperation;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The functions with which a node reads the entities of all groups.
final class EntityQueries {
    private static final Codec<Map.Entry<String, Bytes>> ROWS =
            Formats.of(
                    (out, row) -> out.text(row.getKey()).bytes(row.getValue()),
                    in -> Map.entry(in.text(), in.bytes()));

    /// See [EntityHost#scan].
    static final ScanOperation<FrozenEntities, Bytes, Map.Entry<String, Bytes>> EACH =
            new Scan<>("quorate.entities.each", Formats.BYTES, FrozenEntities::askEach);

    /// See [EntityHost#keys].
    static final ScanOperation<FrozenEntities, String, Map.Entry<String, Bytes>> KEYS =
            heads("quorate.entities.keys", type -> type, (_, _, _) -> Bytes.EMPTY);

    /// See [EntityHost#failedTimers].
    static final ScanOperation<FrozenEntities, String, Map.Entry<String, Bytes>> FAILED_TIMERS =
            heads(
                    "quorate.entities.failed-timers",
                    EntityName::failedTimersOf,
                    (_, head, _) -> Objects.requireNonNull(head.value()));

    /// See [EntityHost#keptResults].
    static final ScanOperation<FrozenEntities, String, Map.Entry<String, Bytes>> KEPT_RESULTS =
            heads(
                    "quorate.entities.kept-results",
                    EntityName::resultsOf,
                    (name, _, _) -> Bytes.utf8(name.rest()));

    /// Lists the rows of a type in outboxes, each as an encoded [OutboxItem].
    static final ScanOperation<FrozenEntities, String, Map.Entry<String, Bytes>> OUTBOX =
            heads(
                    "quorate.entities.outbox",
                    type -> type,
                    (name, _, heads) -> OutboxLayout.describe(name, heads).orElseThrow().encode());

    /// Lists the values of a stored type that the replica's program cannot read, each with its key
    /// and cause in UTF-8.
    static final ScanOperation<FrozenEntities, String, Map.Entry<String, Bytes>> UNREADABLE =
            new Scan<>("quorate.entities.unreadable", Formats.TEXT, FrozenEntities::unreadable);

    /// See [EntityHost#pages].
    static final GatherOperation<FrozenEntities, EntityPage.Selection, EntityPage> PAGES =
            GatherOperation.of(
                    "quorate.entities.pages",
                    FrozenEntities.class,
                    EntityPage.Selection.CODEC,
                    EntityPage.CODEC,
                    FrozenEntities::page,
                    (which, left, right) -> left.and(right, which.limit()));

    /// See [EntityHost#erasable].
    static final GatherOperation<FrozenEntities, ErasedKeys.Search, ErasedKeys.Found> ERASABLE =
            GatherOperation.of(
                    "quorate.entities.erasable",
                    FrozenEntities.class,
                    ErasedKeys.Search.CODEC,
                    ErasedKeys.Found.CODEC,
                    FrozenEntities::erasable,
                    (_, left, right) -> left.and(right));

    /// The oldest failing items of each group, encoded; the request is ignored.
    static final GatherOperation<FrozenEntities, Long, List<Bytes>> OLDEST_FAILURES =
            ofMachines(
                    "quorate.entities.oldest-failures",
                    machine -> machine.oldestFailures().stream().map(OutboxItem::encode));

    /// The types of all stored rows, in UTF-8; the request is ignored.
    static final GatherOperation<FrozenEntities, Long, List<Bytes>> TYPES =
            ofMachines(
                    "quorate.entities.types",
                    machine -> machine.sizes().keySet().stream().map(Bytes::utf8));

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

    private interface Rows<Q> {
        Iterator<Map.Entry<String, Bytes>> of(
                FrozenEntities view, Q request, VShardSet vshards, Budget budget);
    }

    private record Scan<Q>(String name, Codec<Q> requests, Rows<Q> rows)
            implements ScanOperation<FrozenEntities, Q, Map.Entry<String, Bytes>> {
        @Override
        public Class<FrozenEntities> viewType() {
            return FrozenEntities.class;
        }

        @Override
        public Codec<Map.Entry<String, Bytes>> results() {
            return ROWS;
        }

        @Override
        public Iterator<Map.Entry<String, Bytes>> run(
                FrozenEntities view, VShardSet vshards, Q request, Budget budget) {
            return rows.of(view, request, vshards, budget);
        }
    }

    /// @param storedType gives the type of the listed heads from that in the request
    private static Scan<String> heads(
            String name, UnaryOperator<String> storedType, FrozenEntities.Listing valueOf) {
        return new Scan<>(
                name,
                Formats.TEXT,
                (view, type, vshards, budget) ->
                        view.list(storedType.apply(type), valueOf, vshards, budget));
    }

    private record ProcessId(
            String name, Codec<Long> requests, Codec<Long> results, LongSupplier id)
            implements NodeOperation<Long, Long> {
        @Override
        public Long run(Long request, Budget budget) {
            return id.getAsLong();
        }
    }

    private EntityQueries() {}

    /// Gives [NodeHandlers#process]; the request is ignored.
    static NodeOperation<Long, Long> process(NodeHandlers node) {
        return new ProcessId(
                "quorate.entities.process", Formats.LONG, Formats.LONG, node.process()::get);
    }

    private static GatherOperation<FrozenEntities, Long, List<Bytes>> ofMachines(
            String name, Function<EntityMachine, Stream<Bytes>> values) {
        return GatherOperation.of(
                name,
                FrozenEntities.class,
                Formats.LONG,
                Formats.of(BytesWriter::list, BytesReader::list),
                (view, _, _, _) -> values.apply(view.machine).toList(),
                (_, left, right) ->
                        Stream.concat(left.stream(), right.stream()).distinct().toList());
    }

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

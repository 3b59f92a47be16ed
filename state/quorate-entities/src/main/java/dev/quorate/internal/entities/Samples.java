package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntitySize;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.json.FieldDigests;
import dev.quorate.internal.node.call.Deflation;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.service.DetachedKey;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.types.RedactableText;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Some of the values in a node's replicas, and how its last program has read them (rules V4 and
/// V5). Thread-safe.
///
/// The samples are the first rows of each type, so they follow the replicas. Only digests are
/// stored, by the hash of the bytes: a value that has changed since, or that the last program could
/// not read either, refuses no start.
final class Samples {
    private static final Logger LOG = LoggerFactory.getLogger(Samples.class);

    /// Limits for each stored type, which the node's replicas share.
    private static final int ROWS = 256;

    private static final int BYTES = 4 << 20;
    private static final int ROWS_OF_REPLICA_MIN = 8;
    private static final int ELEMENTS_OF_COLLECTION = 4;

    private final SampleStore store;
    private final Handlers program;

    // lanes take no lock, since the other methods run the application's code
    private final Map<GroupId, List<StoredValue>> byGroup = new ConcurrentSkipListMap<>();
    private final Set<GroupId> awaited = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isChanged = new AtomicBoolean();

    /// By [StoredValue#id], as they are stored.
    private SortedMap<Long, SortedMap<String, Long>> digests = new TreeMap<>();

    /// The [#identity] of the program that has stored them.
    private String author = "";

    private @Nullable String identity;

    /// The ids of the values that this program has read.
    private final Set<Long> own = new HashSet<>();

    Samples(SampleStore store, Handlers program) {
        this.store = store;
        this.program = program;
        try {
            Bytes stored = store.load();
            if (!stored.isEmpty()) {
                read(new BytesReader(Deflation.inflate(stored)));
            }
        } catch (IOException | UncheckedIOException | MalformedBytes failure) {
            LOG.warn(
                    "Samples are taken again, because {} cannot be read: {}",
                    store,
                    failure.toString());
        }
    }

    /// Takes the samples of a replica, on its lane.
    void take(GroupId group, RowSource source, Rows rows, Map<String, EntitySize> sizes) {
        int replicas = Math.max(1, Math.max(byGroup.size(), awaited.size()));
        List<StoredValue> taken = new ArrayList<>();
        List<Integer> used = new ArrayList<>();
        for (int at = nextUsed(0, source, rows);
                at < VShardId.COUNT;
                at = nextUsed(at + 1, source, rows)) {
            used.add(at);
        }
        new TreeMap<>(sizes)
                .forEach((type, size) -> {
                    if (StoredValue.areIn(type)) {
                        long count =
                                Math.min(
                                        size.count(),
                                        Math.max(ROWS_OF_REPLICA_MIN, ROWS / replicas));
                        taken.addAll(first(type, count, BYTES / replicas, used, source, rows));
                    }
                });
        if (!taken.equals(byGroup.put(group, taken))) {
            isChanged.set(true);
        }
    }

    private static List<StoredValue> first(
            String type,
            long count,
            long bytesMax,
            List<Integer> vshards,
            RowSource source,
            Rows rows) {
        List<Map.Entry<Bytes, Bytes>> heads = new ArrayList<>();
        long[] bytes = {0};
        BooleanSupplier hasRoom = () -> heads.size() < count && bytes[0] < bytesMax;
        for (int i = 0; i < vshards.size() && hasRoom.getAsBoolean(); i++) {
            int vshard = vshards.get(i);
            source.scan(
                    rows.entityFrom(vshard, EntityName.of(type, "").encode()),
                    rows.entityFrom(vshard, Bytes.utf8(type + "\1")),
                    (row, head) -> {
                        heads.add(Map.entry(row, head));
                        bytes[0] += head.length();
                        return hasRoom.getAsBoolean();
                    });
        }
        List<StoredValue> values = new ArrayList<>();
        for (Map.Entry<Bytes, Bytes> head : heads) {
            Map<String, Integer> elements = new HashMap<>();
            StoredValue.visit(
                    Rows.entityOf(head.getKey()),
                    EntityHead.decode(head.getValue()),
                    source,
                    rows,
                    value -> {
                        if (!value.collection().isEmpty()) {
                            if (bytes[0] >= 2 * bytesMax) {
                                return false;
                            }
                            bytes[0] += value.bytes().length();
                        }
                        values.add(value);
                        return elements.merge(value.collection(), 1, Integer::sum)
                                < ELEMENTS_OF_COLLECTION;
                    });
        }
        return values;
    }

    private static int nextUsed(int from, RowSource source, Rows rows) {
        int[] next = {VShardId.COUNT};
        if (from < VShardId.COUNT) {
            source.scan(
                    rows.entityFrom(from, Bytes.EMPTY),
                    rows.entityFrom(VShardId.COUNT, Bytes.EMPTY),
                    (row, _) -> {
                        next[0] = Rows.shardOf(row);
                        return false;
                    });
        }
        return next[0];
    }

    /// Forgets the replicas that the node no longer has.
    void forget(Predicate<GroupId> isGone) {
        awaited.removeIf(isGone);
        if (byGroup.keySet().removeIf(isGone)) {
            isChanged.set(true);
        }
    }

    /// Whether all replicas of the last run have opened.
    boolean areComplete() {
        return byGroup.keySet().containsAll(awaited);
    }

    private Stream<StoredValue> all() {
        return byGroup.values().stream().flatMap(List::stream);
    }

    /// How this program reads the samples differently than the last one.
    ///
    /// @param hasRun whether it has run before. What waits in outboxes then waits for its successor
    synchronized List<String> differences(boolean hasRun) {
        Map<String, List<String>> byCause = new TreeMap<>();
        all().filter(one -> !own.contains(one.id()) && !(hasRun && one.item() != null))
                .forEach(one -> {
                    SortedMap<String, Long> before = digests.get(one.id());
                    String cause =
                            before == null || awaitsHandler(one) ? "" : differenceIn(one, before);
                    if (!cause.isEmpty()) {
                        byCause.computeIfAbsent(cause, _ -> new ArrayList<>()).add(one.where());
                    }
                });
        if (!byCause.isEmpty() && author.equals(identity())) {
            // such as a default that reads the clock, which must not lock out the running release
            LOG.warn(
                    "This program reads stored values differently than in its last run: {}",
                    byCause.keySet());
            return List.of();
        }
        List<String> all = new ArrayList<>();
        byCause.forEach((cause, places) ->
                all.add(
                        RedactableText.markAfter(
                                ", key ",
                                "in %s%s, %s"
                                        .formatted(
                                                places.getFirst(),
                                                places.size() == 1
                                                        ? ""
                                                        : " and %d more samples"
                                                                .formatted(places.size() - 1),
                                                cause))));
        return List.copyOf(all);
    }

    private String identity() {
        if (identity == null) {
            List<Class<?>> classes = new ArrayList<>();
            for (EntityType type : program.types().values()) {
                classes.add(type.valueClass());
                type.collections().values().forEach(one -> classes.add(one.declared().valueType()));
                type.handlers().values().forEach(one -> classes.add(one.type()));
            }
            identity =
                    ClassPathHash.ofProgramWith(classes)
                            + Hash64.of(
                                    Bytes.utf8(
                                            classes.stream().map(Class::getName).toList()
                                                    + ZoneId.systemDefault().getId()));
        }
        return identity;
    }

    /// A later call of `register` may bring it.
    private boolean awaitsHandler(StoredValue sample) {
        OutboxEntry item = sample.item();
        return item != null && item.isTask() && program.tasks().find(item.name()) == null;
    }

    private String differenceIn(StoredValue sample, Map<String, Long> before) {
        try {
            StoredValue repaired = sample.repaired(program);
            SortedMap<String, Long> now = digestsOf(repaired);
            return now == null || !repaired.bytes().equals(sample.bytes())
                    ? ""
                    : now.entrySet().stream()
                            .filter(one ->
                                    !one.getValue()
                                            .equals(
                                                    before.getOrDefault(
                                                            one.getKey(), one.getValue())))
                            .map(one ->
                                    ("%s is read as another value than before: keep that code as it"
                                         + " was, or add allowChange(\"%1$s\") if the change is"
                                         + " meant")
                                            .formatted(FieldDigests.pathOf(one.getKey())))
                            .findFirst()
                            .orElse("");
        } catch (UnknownCommand unreadable) {
            return Handlers.shortened(String.valueOf(unreadable.getMessage()));
        }
    }

    /// Leaves out the paths that may change, so that the earlier program can return, and those that
    /// differ at each reading.
    private @Nullable SortedMap<String, Long> digestsOf(StoredValue sample) {
        StoredValue.Decoded first = sample.decode(program);
        if (first == null) {
            return null;
        }
        if (first.value() instanceof DetachedKey) {
            return new TreeMap<>(); // services have their own rules
        }
        SortedMap<String, Long> all = FieldDigests.of(first.path(), first.value());
        all.entrySet()
                .retainAll(
                        FieldDigests.of(
                                        first.path(),
                                        Objects.requireNonNull(sample.decode(program)).value())
                                .entrySet());
        all.keySet().removeIf(name -> first.allowed().contains(FieldDigests.pathOf(name)));
        return all;
    }

    /// Stores how this program reads the samples, once it is accepted.
    synchronized void save() {
        if (!isChanged.getAndSet(false)) {
            return;
        }
        SortedMap<Long, SortedMap<String, Long>> next = new TreeMap<>();
        all().forEach(sample -> {
            SortedMap<String, Long> found = digests.get(sample.id());
            if (awaitsHandler(sample)) {
                isChanged.set(true);
            } else if (own.add(sample.id())) {
                try {
                    found = digestsOf(sample);
                } catch (UnknownCommand _) {
                    found = null; // the check in the background reports it
                }
            } else if (found == null) {
                found = next.get(sample.id());
            }
            if (found != null) {
                next.put(sample.id(), found);
            }
        });
        own.retainAll(all().map(StoredValue::id).collect(Collectors.toSet()));
        try {
            if (!next.equals(digests) || (!next.isEmpty() && !author.equals(identity()))) {
                digests = next;
                author = identity();
                store.save(Deflation.deflate(encode()));
            }
        } catch (IOException failure) {
            LOG.warn("Samples are not saved in {}: {}", store, failure.toString());
        }
    }

    private Bytes encode() {
        List<GroupId> groups = List.copyOf(byGroup.keySet());
        BytesWriter out = new BytesWriter().text(author).i32(groups.size());
        groups.forEach(group -> out.i64(group.value()));
        digests.forEach((id, fields) -> {
            out.i64(id).i32(fields.size());
            fields.forEach((name, digest) -> out.text(name).i64(digest));
        });
        return out.finish();
    }

    private void read(BytesReader in) {
        author = in.text();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            awaited.add(new GroupId(in.i64()));
        }
        while (in.hasMore()) {
            SortedMap<String, Long> fields =
                    digests.computeIfAbsent(in.i64(), _ -> new TreeMap<>());
            for (int left = in.count(Long.BYTES); left > 0; left--) {
                fields.put(in.text(), in.i64());
            }
        }
    }
}

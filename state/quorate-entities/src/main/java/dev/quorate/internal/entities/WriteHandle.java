package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.json.KeptFields;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityHead.Part;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The handle of a write or a timer. Elements go to the rows at once, under the caller's savepoint;
/// the caller stores the [#head] if the handler succeeds.
final class WriteHandle extends ReadHandle implements EntityHandle<Object> {
    final Outgoing outgoing;
    private final EntityStore target;
    private final TableHost tables;
    private final IntPredicate activeVersions;

    /// The stamps of collections whose last element this call has removed.
    private final Map<String, Long> emptied = new HashMap<>();

    /// Identifies the value, by an empty collection and key, or an element.
    private record Row(String collection, Bytes key) {}

    /// The last stored bytes from which a write has nothing to keep.
    private @Nullable Bytes lastRead;

    private int version;
    private int newCollections;

    /// @param activeVersions tests whether every node has a version of the type
    WriteHandle(
            EntityType type,
            EntityName name,
            EntityHead head,
            EntityStore target,
            IntPredicate activeVersions,
            Outgoing outgoing,
            TableHost tables,
            long micros) {
        super(type, name, head, target.source(), target.rows(), micros);
        this.target = target;
        this.tables = tables;
        this.outgoing = outgoing;
        this.activeVersions = activeVersions;
        version = head.version();
    }

    /// The entity with the changes so far.
    EntityHead head() {
        return new EntityHead(timerMicros, version, List.copyOf(parts.values()), value);
    }

    int newCollections() {
        return newCollections;
    }

    /// Older programs must not use the entity from now on.
    void needs(int newer) {
        version = Math.max(version, newer);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the signatures of Entity ensure the types
    <T> T decode(String collection, Bytes key, Bytes stored) {
        if (outgoing.place() == Handlers.Place.LOG) {
            return type.formatOf(collection).decode(stored);
        }
        ReadBack.Result read = read(collection, stored);
        lastRead = read.hasUnknownFields() ? null : stored;
        if (read.hasUnknownFields()) {
            outgoing.kept = Objects.requireNonNullElseGet(outgoing.kept, KeptFields::new);
            outgoing.kept.read(new Row(collection, key), read, outgoing.keepsRetiredFields(type));
        }
        return read.value();
    }

    /// @param old what the row has; null for nothing
    private Bytes encode(Row row, @Nullable Bytes old, Object next) {
        StoredType format = type.formatOf(row.collection());
        Bytes encoded = outgoing.place().formatOf(format).encodeVerified(next);
        needs(format.codec().versionOf(next));
        if (old != null
                && !Objects.equals(old, lastRead)
                && outgoing.place() != Handlers.Place.LOG) {
            try {
                var _ = this.<Object>decode(row.collection(), row.key(), old);
            } catch (UnknownCommand _) {
                // the handler has not asked for it, and so repairs it
            }
        }
        var _ = outgoing.keepsRetiredFields(type); // the first write requests their end
        return outgoing.kept == null
                ? encoded
                : EntityChecks.require(
                        outgoing.kept.write(row, format.codec(), next, encoded),
                        format.bytesMax(),
                        format.what());
    }

    private void forget(Predicate<Row> isRemoved) {
        if (outgoing.kept != null) {
            outgoing.kept.remove(row -> isRemoved.test((Row) row));
        }
    }

    /// Runs a backfill on the stored JSON (rule V8).
    void repair(Backfill.OfJson backfill) {
        String collection = backfill.collection();
        if (collection.isEmpty()) {
            Optional.ofNullable(value)
                    .flatMap(stored -> repaired(backfill, Bytes.EMPTY, stored))
                    .ifPresent(this::set);
            return;
        }
        EntityType.Elements formats = Objects.requireNonNull(type.collections().get(collection));
        @SuppressWarnings("unchecked") // keys and values come from its own formats
        Sorted<Object, Object> declared = (Sorted<Object, Object>) formats.declared();
        for (Map.Entry<Bytes, Bytes> row : guard.use(() -> scan(RowRange.all(this, formats)))) {
            repaired(backfill, row.getKey(), row.getValue())
                    .ifPresent(next -> put(declared, formats.keys().decode(row.getKey()), next));
        }
    }

    private Optional<Object> repaired(Backfill.OfJson backfill, Bytes key, Bytes stored) {
        Bytes next = backfill.apply(stored);
        return next.equals(stored)
                ? Optional.empty()
                : Optional.of(decodeInPlaceOf(stored, new Row(backfill.collection(), key), next));
    }

    /// Replaces the value by the one that some JSON decodes to.
    void setJson(Bytes next) {
        var _ = set(decodeInPlaceOf(value, new Row("", Bytes.EMPTY), next));
    }

    private Object decodeInPlaceOf(@Nullable Bytes stored, Row row, Bytes next) {
        Object decoded = guard.load(() -> this.<Object>decode(row.collection(), row.key(), next));
        lastRead = stored; // what was removed from the JSON does not return
        return decoded;
    }

    @Override
    public boolean isActive(int asked) {
        return guard.use(() -> asked <= version || activeVersions.test(asked));
    }

    @Override
    public Object set(Object next) {
        guard.run(() -> {
            tables.requireFit(type.name(), "", null, next, () -> value);
            Bytes encoded = encode(new Row("", Bytes.EMPTY), value, next);
            guard.write(encoded.length());
            value = encoded;
        });
        return next;
    }

    @Override
    public <K, V> void put(Sorted<K, V> collection, K key, V next) {
        guard.run(() -> {
            EntityType.Elements formats = formatsOf(collection);
            Bytes encodedKey = formats.keys().encodeVerified(key);
            Bytes old = element(parts.get(collection.name()), encodedKey);
            tables.requireFit(type.name(), collection.name(), key, next, () -> old);
            var _ =
                    replace(
                            collection.name(),
                            encodedKey,
                            old,
                            encode(new Row(collection.name(), encodedKey), old, next));
        });
    }

    @Override
    public <K> boolean remove(Sorted<K, ?> collection, K key) {
        return guard.use(() -> {
            Bytes encodedKey = formatsOf(collection).keys().encode(key);
            return replace(
                    collection.name(),
                    encodedKey,
                    element(parts.get(collection.name()), encodedKey),
                    null);
        });
    }

    /// @param next null to remove the element
    /// @return whether it existed
    private boolean replace(
            String collection, Bytes key, @Nullable Bytes old, @Nullable Bytes next) {
        Part known = parts.get(collection);
        if (old == null && next == null) {
            return false;
        }
        if (next == null) {
            forget(new Row(collection, key)::equals);
        }
        guard.write(Math.max(key.length(), bytesOf(key, next)));
        Part part = known == null ? begin(collection) : known;
        target.putElement(row(part, key), next);
        long size = part.size() + (next == null ? 0 : 1) - (old == null ? 0 : 1);
        if (size == 0) {
            parts.remove(collection);
            emptied.put(collection, part.stamp());
        } else {
            parts.put(
                    collection,
                    new Part(
                            collection,
                            part.stamp(),
                            size,
                            part.bytes() + bytesOf(key, next) - bytesOf(key, old)));
        }
        return old != null;
    }

    private static long bytesOf(Bytes key, @Nullable Bytes element) {
        return element == null ? 0 : (long) key.length() + element.length();
    }

    private Part begin(String collection) {
        Long unused = emptied.remove(collection);
        if (unused != null) {
            return new Part(collection, unused, 0, 0);
        }
        if (newCollections == EntityLimits.NEW_COLLECTIONS) {
            throw guard.tooMuch(
                    "begins more than " + EntityLimits.NEW_COLLECTIONS + " collections");
        }
        newCollections++;
        return new Part(collection, guard.load(() -> target.newStamp(name, micros)), 0, 0);
    }

    @Override
    public void clear(Sorted<?, ?> collection) {
        guard.run(() -> drop(formatsOf(collection).declared().name()));
    }

    private void drop(String collection) {
        guard.write(0);
        forget(row -> row.collection().equals(collection));
        Part part = parts.remove(collection);
        if (part != null) {
            target.removeLater(vshard(), part.stamp());
        }
    }

    @Override
    public void wakeAt(Instant time) {
        guard.run(() -> {
            if (type.timer() == null) {
                throw new EntityException(
                        Kind.UNKNOWN_MESSAGE,
                        type + " has no handler for its timer: add it with onTimer");
            }
            // never in the same entry, so that a timer which sets itself again lets others run
            timerMicros = Math.max(micros + 1, LogTime.micros(time));
        });
    }

    @Override
    public void cancelTimer() {
        guard.run(() -> timerMicros = Cell.NEVER);
    }

    @Override
    public void delete() {
        guard.run(() -> {
            List.copyOf(parts.keySet()).forEach(this::drop);
            forget(_ -> true);
            value = null;
            timerMicros = Cell.NEVER;
            outgoing.deleted();
        });
    }

    @Override
    public void send(String targetType, String key, Write<?> message) {
        var _ = send(targetType, key, message, Outgoing.AT_ONCE);
    }

    @Override
    public String send(String targetType, String key, Write<?> message, Instant time) {
        return send(targetType, key, message, outgoing.dueMicros(time));
    }

    private String send(String targetType, String key, Write<?> message, long dueMicros) {
        return guard.use(() ->
                outgoing.send(
                        targetType,
                        key,
                        message,
                        dueMicros,
                        id -> !outboxRow(OutboxLayout.delayedOf(name, id)).isAbsent(),
                        trace,
                        guard));
    }

    private EntityHead outboxRow(EntityName row) {
        EntityHead head = guard.access(() -> target.head(row));
        guard.read(head.bytes());
        return head;
    }

    @Override
    public String start(Object task) {
        return guard.use(() -> outgoing.start(type, task, "", Outgoing.AT_ONCE, trace, guard));
    }

    @Override
    public String start(Object task, Instant time) {
        return guard.use(
                () -> outgoing.start(type, task, "", outgoing.dueMicros(time), trace, guard));
    }

    @Override
    public String enqueue(String queue, Object task) {
        return guard.use(() -> {
            if (EntityChecks.requireKey(queue, "the name of a queue").isEmpty()) {
                throw new IllegalArgumentException(
                        "the name of a queue must not be empty: use start for a task without an"
                                + " order");
            }
            return outgoing.start(type, task, queue, Outgoing.AT_ONCE, trace, guard);
        });
    }

    @Override
    public boolean cancel(String id) {
        return guard.use(() -> outgoing.cancel(name, id, this::outboxRow, guard));
    }
}
